package io.pekkoraft.product;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.testkit.fullstack.Machine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/** The nodes of a run, and the steps that an operator takes with them. */
final class Deployment {
  final List<Node> nodes = new ArrayList<>();
  private final Run run;
  private final NodeConfig configs;

  /**
   * Whether a node has moved to another machine. The log then contains a stale address, so every
   * node must list all members.
   */
  private boolean hasMoved;

  Deployment(Run run) {
    this.run = run;
    this.configs = new NodeConfig(run);
    add("a", Node.Kind.FULL);
    add("b", Node.Kind.FULL);
    boolean hasWitness = run.mix.founders == Mix.Founders.TWO_AND_A_WITNESS;
    add("c", hasWitness ? Node.Kind.WITNESS : Node.Kind.FULL);
    if (run.mix.fourth != Mix.Fourth.NO_FOURTH) {
      add("d", run.mix.fourth == Mix.Fourth.LEARNER ? Node.Kind.LEARNER : Node.Kind.FULL);
    }
    if (run.mix.has(Mix.Feature.REMOTE_CLIENT)) {
      add("z", Node.Kind.CLIENT);
    }
    configureFirstStart();
  }

  private void add(String id, Node.Kind kind) {
    nodes.add(new Node(id, kind, newMachine(id), run.history.era()));
  }

  private Machine newMachine(String name) {
    Machine machine = run.world.add(name, "product");
    if (run.mix.has(Mix.Feature.CLOCK_DRIFT)) {
      machine.setClockRate(run.random.nextDouble(0.96, 1.04));
    }
    return machine;
  }

  /**
   * Sets the member list of each node. A founder lists all founders, a joining node lists itself
   * and node a, and the client lists nodes a to c.
   */
  void configureFirstStart() {
    List<Node> founders = nodes.subList(0, run.mix.founders == Mix.Founders.GROWN_FROM_ONE ? 1 : 3);
    for (Node node : members()) {
      node.joins = !founders.contains(node);
      node.listed = node.joins ? List.of(nodes.get(0), node) : founders;
    }
    if (!hasMoved) {
      select(node -> node.kind == Node.Kind.CLIENT).forEach(z -> z.listed = nodes.subList(0, 3));
    }
  }

  /**
   * Gives the members the settings with which a group can be formed.
   *
   * @return the nodes whose settings have changed, and which need a restart
   */
  List<Node> configureFormation() {
    List<Node> members = members();
    List<String> before = members.stream().map(Deployment::formationSettings).toList();
    configureFirstStart();
    return members.stream()
        .filter(node -> !formationSettings(node).equals(before.get(members.indexOf(node))))
        .toList();
  }

  private static String formationSettings(Node node) {
    return node.joins + " " + node.listed;
  }

  /**
   * Returns whether a member has changed its address. If so, the founders may be unable to find it.
   */
  boolean hasMoved() {
    return hasMoved;
  }

  List<Node> select(Predicate<Node> which) {
    return nodes.stream().filter(which).toList();
  }

  List<Node> members() {
    return select(node -> node.kind != Node.Kind.CLIENT);
  }

  List<Node> present() {
    return select(node -> !node.isAway);
  }

  /** Returns the nodes that can lead and are not {@linkplain Node#isAway away}. */
  List<Node> full() {
    return select(node -> !node.isAway && node.kind == Node.Kind.FULL);
  }

  /** Returns the nodes that run the workloads and are not away. */
  List<Node> users() {
    return select(node -> !node.isAway && node.kind != Node.Kind.WITNESS);
  }

  Node anyMemberBut(Node other) {
    return run.any(members().stream().filter(node -> node != other).toList());
  }

  Node anyFullBut(Node other) {
    return run.any(full().stream().filter(node -> node != other).toList());
  }

  @Nullable Node leader(Group group) {
    Node leader = null;
    long term = 0;
    for (Node node : full()) {
      Leadership own =
          node.process().isAlive() && node.process().hosts(group)
              ? node.process().member(group).leadership()
              : null;
      if (own != null && own.term() > term) {
        leader = node;
        term = own.term();
      }
    }
    return leader;
  }

  void start(Node node) {
    startWithoutWorkloads(node);
    startWorkloads(node);
  }

  void startWorkloads(Node node) {
    if (node.kind != Node.Kind.WITNESS) {
      AppProcess process = node.process();
      node.machine.run(() -> run.workloads.forEach(workload -> workload.start(process)));
    }
  }

  void startWithoutWorkloads(Node node) {
    ActorSystem<Void> system = node.machine.start(Behaviors.empty(), configs.of(node));
    node.machine.run(() -> node.newestProcess = new AppProcess(run, node, system));
    run.operator.started(node);
  }

  /**
   * Forms the groups, if this run requires an operator to do so. Call it after the founders have
   * started new groups.
   */
  void formIfExplicit() {
    if (run.mix.has(Mix.Feature.EXPLICIT_FORMING)) {
      form();
    }
  }

  /** Does what {@code raft init} does. */
  void form() {
    AppProcess process = nodes.get(0).process();
    List<String> formed =
        process.ask(() -> PekkoRaft.get(process.system).form(Duration.ofSeconds(20)));
    run.story.tell("the operator forms " + formed);
  }

  void kill(Node node) {
    run.service.disturb();
    node.machine.kill();
  }

  void restart(Node node) {
    kill(node);
    start(node);
  }

  /** Empties the data directory. The database of a {@code DurableState} may survive that. */
  void wipe(Node node, boolean keepsStore) {
    kill(node);
    node.machine.disk().wipe();
    if (!keepsStore) {
      node.store = new StoredLedger.Store();
    } else if (node.era != run.history.era() && node.hasState()) {
      node.store.isForeign = run.mix.has(Mix.Feature.DURABLE_STATE);
    }
    node.era = run.history.era();
  }

  /** Starts a node as a newcomer, with an empty data directory. */
  void rejoin(Node node, Node contact) {
    boolean keepsStore = run.chance(0.5);
    wipe(node, keepsStore);
    node.joins = true;
    node.listed = hasMoved || run.chance(0.5) ? members() : List.of(contact, node);
    node.isAway = false;
    run.story.tell(
        node
            + " joins, listing "
            + node.listed
            + (node.store.isForeign ? ", with its old store" : ""));
    if (node.store.isForeign) {
      run.story.reached(Situation.FOREIGN_STORE_KEPT);
    }
    start(node);
  }

  /**
   * Copies a data directory to a new machine. The other nodes learn the new address at their next
   * start.
   */
  void move(Node node) {
    kill(node);
    Machine old = node.machine;
    old.disk().settle();
    node.machine = newMachine(node + "-" + run.world.machines().size());
    node.machine.disk().putBackFiles(old.disk().copy());
    hasMoved = true;
    nodes.forEach(each -> each.listed = members());
    run.story.tell(node + " moves to the host " + node.machine);
  }

  /**
   * Kills all members before the groups are replaced, and waits for their leases to expire, as the
   * manual requires. The remote client keeps running.
   */
  void stopAllMembers() {
    members().forEach(this::kill);
    run.story.tell("all members are killed");
    run.elapse(AppProcess.TIME_TO_LIVE.toMillis() + 500);
  }
}
