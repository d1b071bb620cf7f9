package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.formation.FormationState.Step;
import io.pekkoraft.cluster.formation.StartFacts.Fact;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.rules.AutopilotSettings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One state in a model of group formation: the disks of all nodes, and all messages sent so far.
 * Its successor states are computed with the real {@link StartRule} and {@link BootstrapDecider}.
 *
 * <p>The command {@code raft init} sends the founders a {@link Permission} to form the group. Any
 * message or permission that was sent can be received at any time, any number of times, or never.
 * Each step considers every in-memory state that a node could have reached since its last start. So
 * crashes and lost, delayed, duplicated or reordered messages need no steps of their own.
 *
 * @param nodes the founders, followed by the members that join later
 * @param permission the permission that {@code raft init} has sent, or null if that command has not
 *     run yet. It runs at most once
 * @param everFormed every group that a founder has stored, even if its disk was wiped later
 */
record FormationWorld(
    Rules rules,
    List<Node> nodes,
    Set<Statement> said,
    @Nullable Permission permission,
    Set<Proposal> everFormed) {

  static final MemberList LIST =
      new MemberList(List.of(entry("a", 2551), entry("b", 2552), entry("c", 2553)));

  private static final List<String> LATER = List.of("d", "e");

  /**
   * The fixed parameters of a search.
   *
   * @param joins whether the founders are configured to join; the members that join later are
   *     always configured that way
   * @param reaches whether a running member always answers a founder that asks for the group
   */
  record Rules(int founders, boolean joins, Wipes wipes, boolean reaches) {}

  /**
   * How the founders lose their disks. Each founder loses its disk at most once. Unless the value
   * is NONE, the members that join later may lose their disks at any time.
   */
  enum Wipes {
    NONE,
    TOGETHER,
    ONE_BY_ONE
  }

  record Node(NodeId id, boolean wasWiped, boolean isReplacement, FormationState disk) {

    Identity identity() {
      return new Identity("test", "kv", id, 1 + (wasWiped ? 2 : 0) + (isReplacement ? 1 : 0));
    }

    Node after(FormationEvent event) {
      return new Node(id, wasWiped, isReplacement, disk.apply(event));
    }

    /** Returns the group in which this node is a voter, or null. */
    @Nullable Proposal runs() {
      return disk.step() == Step.FORMED || disk.step() == Step.JOINED ? disk.proposal() : null;
    }

    @Override
    public String toString() {
      Proposal own = disk.proposal();
      return "%s#%d %s%s"
          .formatted(
              id, identity().incarnation(), disk.step(), own == null ? "" : " " + own.group());
    }
  }

  static MemberList.Entry entry(String id, int port) {
    return new MemberList.Entry(NodeId.of(id), "pekko://pekko-raft@127.0.0.1:" + port);
  }

  static FormationWorld empty(Rules rules) {
    List<Node> nodes =
        Stream.concat(LIST.ids().stream().limit(rules.founders), LATER.stream().map(NodeId::of))
            .map(id -> new Node(id, false, false, FormationState.INITIAL))
            .toList();
    return new FormationWorld(rules, nodes, Set.of(), null, Set.of()).withStatements();
  }

  Set<Proposal> runningGroups() {
    return nodes.stream()
        .flatMap(node -> Stream.ofNullable(node.runs()))
        .collect(Collectors.toSet());
  }

  /** Returns all other states that are reachable in one step. */
  Set<FormationWorld> next() {
    Set<FormationWorld> next = new HashSet<>();
    for (int i = 0; i < nodes.size(); i++) {
      Node node = nodes.get(i);
      for (Node after : steps(node)) {
        next.add(with(i, after));
      }
      if (!node.wasWiped
          && (rules.wipes == Wipes.ONE_BY_ONE
              || (rules.wipes == Wipes.TOGETHER && !isFounder(node)))) {
        next.add(with(i, wiped(node)));
      }
    }
    List<Node> founders = nodes.subList(0, rules.founders);
    if (rules.wipes == Wipes.TOGETHER && !founders.get(0).wasWiped) {
      List<Node> left = nodes.stream().map(node -> isFounder(node) ? wiped(node) : node).toList();
      next.add(new FormationWorld(rules, left, said, permission, everFormed).withStatements());
    }
    if (rules.joins
        && permission == null
        && founders.stream().allMatch(node -> StartRule.decide(facts(node)).canForm())) {
      next.add(new FormationWorld(rules, nodes, said, init(founders), everFormed).withStatements());
    }
    next.remove(this);
    return next;
  }

  /**
   * Returns the node with an empty disk. Only a founder gets a new incarnation, because only
   * founders store a promise to form a group.
   */
  private Node wiped(Node node) {
    return new Node(node.id, isFounder(node), false, FormationState.INITIAL);
  }

  private static Permission init(List<Node> founders) {
    return new Permission(
        new Configuration(
            founders.stream()
                .map(node ->
                    new Member(
                        node.id,
                        node.identity().incarnation(),
                        Objects.requireNonNull(LIST.address(node.id))))
                .toList()));
  }

  /** Returns the possible states of a node after one decision. */
  private Set<Node> steps(Node node) {
    Set<Node> steps = new HashSet<>();
    if (mayForm(node)) {
      for (Map<NodeId, Statement> heard : allHeardBy(node)) {
        steps.add(after(node, decider(node).decide(node.disk, heard)));
      }
    }
    if (node.disk.step() == Step.NEW) {
      for (Proposal group : everFormed) {
        Identity teller = nodes.get(0).identity();
        MembersReply reply = new MembersReply(teller, group, group.configuration(), false);
        Node told = after(node, decider(node).join(reply, facts(node), AutopilotSettings.OFF));
        // A node that joins later affects no other node until it is admitted, so the model skips
        // the states before its admission.
        steps.add(isFounder(node) ? told : admitted(told).orElse(node));
      }
    }
    admitted(node).ifPresent(steps::add);
    steps.remove(node);
    return steps;
  }

  private Optional<Node> admitted(Node node) {
    return node.disk.step().isJoining() && runningGroups().contains(node.disk.proposal())
        ? Optional.of(node.after(new FormationEvent.Joined()))
        : Optional.empty();
  }

  private static Node after(Node node, Decision decision) {
    if (decision instanceof Decision.Promise promise) {
      return node.after(new FormationEvent.Promised(promise.proposal()));
    }
    if (decision instanceof Decision.Form form) {
      return node.after(new FormationEvent.Formed(form.proposal()));
    }
    if (decision instanceof Decision.Join join) {
      return node.after(new FormationEvent.Joins(join.proposal(), join.as()));
    }
    boolean comesBack = decision instanceof Decision.Refuse refuse && refuse.hasLost();
    return comesBack && !node.isReplacement
        ? new Node(node.id, node.wasWiped, true, FormationState.INITIAL)
        : node;
  }

  private boolean isFounder(Node node) {
    return !LATER.contains(node.id.value());
  }

  /** Returns the input of {@link StartRule} for a node that has just started. */
  private StartFacts facts(Node node) {
    return StartFacts.NONE
        .with(Fact.JOINS, rules.joins || !isFounder(node))
        .with(Fact.LISTS_ONLY_ITSELF, rules.founders == 1 && isFounder(node))
        .with(Fact.IS_REPLACEMENT, node.isReplacement)
        .with(node.disk, node.identity());
  }

  /** Whether the node may form a group in any of its possible in-memory states. */
  private boolean mayForm(Node node) {
    StartFacts started = facts(node);
    return Stream.of(
            started,
            started.with(
                Fact.IS_PERMITTED, permission != null && permission.isFor(node.identity())))
        .flatMap(facts ->
            Stream.of(
                facts,
                facts
                    .with(Fact.HAS_ASKED, true)
                    .with(Fact.WAS_TOLD, rules.reaches && !runningGroups().isEmpty())))
        .anyMatch(facts -> StartRule.decide(facts) == Start.FORM);
  }

  /**
   * Returns every set of statements that the node may have heard. A set has at most one {@link
   * Statement} from each of the other founders.
   */
  private List<Map<NodeId, Statement>> allHeardBy(Node node) {
    List<Map<NodeId, Statement>> choices = new ArrayList<>(List.of(Map.of()));
    for (Statement statement : said) {
      NodeId sender = statement.sender().node();
      for (Map<NodeId, Statement> choice : List.copyOf(choices)) {
        if (!sender.equals(node.id) && !choice.containsKey(sender)) {
          Map<NodeId, Statement> more = new TreeMap<>(choice);
          more.put(sender, statement);
          choices.add(more);
        }
      }
    }
    return choices;
  }

  private MemberList list(Node node) {
    return new MemberList(
        isFounder(node)
            ? LIST.entries().subList(0, rules.founders)
            : List.of(LIST.entries().get(0), entry(node.id.value(), 2559)));
  }

  /**
   * A node proposes its own incarnation as the group's incarnation, so it proposes a different
   * group after it has lost its disk.
   */
  private BootstrapDecider decider(Node node) {
    return new BootstrapDecider(node.identity(), list(node), node.identity().incarnation());
  }

  private FormationWorld with(int i, Node node) {
    List<Node> changed = new ArrayList<>(nodes);
    changed.set(i, node);
    Set<Proposal> formed = new HashSet<>(everFormed);
    if (node.disk.step() == Step.FORMED) {
      formed.add(Objects.requireNonNull(node.disk.proposal()));
    }
    return new FormationWorld(rules, changed, said, permission, formed).withStatements();
  }

  /**
   * Adds every statement that a founder may send now. The model misses no state by sending them
   * early, because a statement only makes more steps possible.
   */
  private FormationWorld withStatements() {
    Set<Statement> all = new HashSet<>(said);
    for (Node node : nodes.subList(0, rules.founders)) {
      if (node.disk.step() != Step.NEW || mayForm(node)) {
        all.add(new Statement(node.identity(), "pekko://s@h:1", list(node), node.disk, false));
      }
    }
    return new FormationWorld(rules, nodes, all, permission, everFormed);
  }

  @Override
  public String toString() {
    return nodes + (permission == null ? "" : " after init");
  }
}
