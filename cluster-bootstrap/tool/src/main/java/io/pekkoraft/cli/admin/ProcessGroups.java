package io.pekkoraft.cli.admin;

import io.pekkoraft.admin.health.ConditionSurvey;
import io.pekkoraft.admin.health.NodesHealth;
import io.pekkoraft.cluster.backup.BackupSurvey;
import io.pekkoraft.cluster.directory.PartitionNames;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteQuestion;
import io.pekkoraft.observe.GroupNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * The groups that have a member in one process of an application. The command-line tool sends a
 * separate request for each group.
 */
public final class ProcessGroups {
  /** The number of groups that are contacted concurrently. Small enough for Artery's queues. */
  public static final int AT_ONCE = 20;

  static final String PLACEMENT_SUFFIX = PartitionNames.placementGroupOf("");

  /**
   * Extra time for a process to send its inventory (its groups and journal partitions). The process
   * may wait this long for its journal before it answers.
   */
  private static final Duration INVENTORY_DELAY = Duration.ofSeconds(1);

  private final ActorSystem<?> system;
  private final String process;
  private final RemoteAnswer.Groups names;
  private final Duration maxTimeout;
  private final Duration grace;
  private final SilentProcesses silent;
  private RemoteAnswer.@Nullable Inventory inventory;

  /**
   * @param maxTimeout the upper limit for the timeout of each request, except those of a survey
   * @param grace how long to wait for a group's other members after the first has answered
   */
  ProcessGroups(
      ActorSystem<?> system,
      String process,
      RemoteAnswer.Groups names,
      Duration maxTimeout,
      Duration grace) {
    this.system = system;
    this.process = process;
    this.names = names;
    this.maxTimeout = maxTimeout;
    this.grace = grace;
    this.silent = new SilentProcesses(grace);
    silent.onAnswered(process);
  }

  /** Returns whether a command without {@code --group} covers more than one group. */
  public boolean areSeveral() {
    return names.all().size() > 1 || placementGroup().isPresent();
  }

  /**
   * Returns the name of the process's only group, not counting the coordination group. Returns
   * empty unless there is exactly one.
   */
  public Optional<String> only() {
    return names.names().size() == 1 ? Optional.of(names.names().get(0)) : Optional.empty();
  }

  /**
   * @param wanted the group's name, or empty for the first group
   */
  public Group one(String wanted) {
    if (wanted.isEmpty() || names.all().contains(wanted)) {
      return group(process, wanted.isEmpty() ? names.all().get(0) : wanted);
    }
    Map<String, Group> all = all();
    Group elsewhere = all.get(wanted);
    if (elsewhere == null) {
      throw new IllegalArgumentException(
          "there is no group '"
              + wanted
              + "'; the groups are "
              + GroupNames.brief(all.keySet())
              + (all.size() > GroupNames.FEW ? ". raft groups shows which need attention" : ""));
    }
    return elsewhere;
  }

  /**
   * Returns a map from name to group. It has the process's groups and all journal partitions,
   * including those placed on other nodes.
   */
  public Map<String, Group> all() {
    Map<String, Group> groups = new LinkedHashMap<>();
    placementGroup().map(this::placedBy).ifPresent(groups::putAll);
    groups.putAll(unplaced());
    return groups;
  }

  /**
   * Returns the groups that the journal's placement does not manage. The coordination group comes
   * last.
   */
  Map<String, Group> unplaced() {
    String placement = placementGroup().orElse("");
    Map<String, Group> groups = new LinkedHashMap<>();
    names.all().stream()
        .filter(name -> !placementGroupOf(name).equals(placement))
        .forEach(name -> groups.put(name, group(process, name)));
    return groups;
  }

  /** Asks all nodes of the application for their health. */
  public NodesHealth nodes() {
    Duration timeout = Collections.max(List.of(grace, ConditionSurvey.TIMEOUT));
    return await(ConditionSurvey.from(system, process, timeout));
  }

  /** Collects the groups of all processes that can be discovered from this process. */
  public ApplicationGroups ofApplication() {
    Duration timeout = Collections.min(List.of(maxTimeout, grace.plus(INVENTORY_DELAY)));
    BackupSurvey survey = await(BackupSurvey.from(RemoteAdmin.of(system), process, timeout));
    Map<String, List<Node>> holders = new TreeMap<>();
    Set<String> foreign = foreignIn(survey);
    for (String name : survey.groups()) {
      for (BackupSurvey.Holder holder : survey.holders(name)) {
        if (!foreign.contains(holder.process())) {
          silent.onAnswered(holder.process());
          holders.computeIfAbsent(name, any -> new ArrayList<>()).add(node(holder.process(), name));
        }
      }
    }
    names.all().forEach(holders::remove);
    Map<String, Group> elsewhere = new TreeMap<>();
    holders.forEach((name, nodes) -> elsewhere.put(name, new Group(nodes, grace)));
    List<String> idle =
        survey.groups().stream()
            .filter(name -> !names.all().contains(name) && !elsewhere.containsKey(name))
            .filter(name -> survey.holders(name).isEmpty())
            .toList();
    return new ApplicationGroups(this, elsewhere, survey.silent(), idle);
  }

  /**
   * Returns the processes that belong to another installation of the application. The survey can
   * reach such a process if it has taken over the address of a former member. Its groups have the
   * same names as this process's groups, but different identities.
   */
  private Set<String> foreignIn(BackupSurvey survey) {
    Set<String> same = new HashSet<>();
    Set<String> different = new HashSet<>();
    for (String name : names.all()) {
      List<BackupSurvey.Holder> holders = survey.holders(name);
      for (BackupSurvey.Holder own :
          holders.stream().filter(it -> it.process().equals(process)).toList()) {
        for (BackupSurvey.Holder other : holders) {
          boolean isSame = other.replica().group().equals(own.replica().group());
          (isSame ? same : different).add(other.process());
        }
      }
    }
    different.removeAll(same);
    return different;
  }

  /** Returns the groups that run in another node's process. */
  ProcessGroups at(Node node) {
    ArteryAdmin admin = (ArteryAdmin) node.admin();
    return new ProcessGroups(
        system,
        admin.address(),
        new RemoteAnswer.Groups(admin.groupsOfProcess(), ""),
        maxTimeout,
        grace);
  }

  /** Asks a member of a group which groups its process runs; empty if it does not answer. */
  public static Optional<List<String>> runBy(String id, Group group) {
    List<Node> node = group.surveyUntil(it -> it.id().equals(id)).node(id).stream().toList();
    return AdminReply.values(groupsOf(node)).stream().findFirst();
  }

  private static List<AdminReply<List<String>>> groupsOf(List<Node> nodes) {
    return AdminReply.ofAll(nodes, admin -> ((ArteryAdmin) admin).groupsOfProcess());
  }

  /**
   * Returns the groups that should run in every process that has members. If the contacted process
   * is still starting, returns the groups that it has so far.
   */
  public Set<String> meantForAll() {
    return ask(new RemoteQuestion.Founding(List.of(), Map.of()))
            instanceof RemoteAnswer.Founding founding
        ? founding.groups().keySet()
        : Set.copyOf(names.all());
  }

  /** Returns the journal's storage nodes; empty if every member stores the whole journal. */
  Optional<StorageNodes> storageNodes() {
    Optional<String> placement = placementGroup();
    if (placement.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(new StorageNodes(system, placement.get(), process));
    } catch (NoClassDefFoundError missing) {
      throw new IllegalArgumentException(
          "the journal places its partitions automatically, so this command needs"
              + " pekko-raft-journal-plugin on its class path",
          missing);
    }
  }

  /**
   * Finds the partitions by asking the storage nodes. A partition that no node reports is still
   * included, and appears as unreachable.
   */
  private Map<String, Group> placedBy(String placement) {
    Map<String, List<Node>> holders = holdersAmong(placement);
    holders.keySet().removeIf(name -> !placementGroupOf(name).equals(placement));
    Map<String, Group> partitions = new TreeMap<>();
    inventory().partitions().forEach(name -> partitions.put(name, group(process, name)));
    holders.forEach((name, ofPartition) -> partitions.put(name, new Group(ofPartition, grace)));
    return partitions;
  }

  /**
   * Asks the members of a group which groups their processes run. Returns a map from each reported
   * group to the nodes that run it.
   */
  private Map<String, List<Node>> holdersAmong(String group) {
    Map<String, List<Node>> holders = new TreeMap<>();
    List<Node> nodes =
        group(process, group).survey().nodes().stream()
            .filter(node -> node.named() || node.answers())
            .toList();
    for (AdminReply<List<String>> reply : groupsOf(nodes)) {
      for (String name : reply.value().orElse(List.of())) {
        holders
            .computeIfAbsent(name, any -> new ArrayList<>())
            .add(node(reply.node().admin().address(), name));
      }
    }
    return holders;
  }

  Optional<String> placementGroup() {
    return names.all().stream()
        .filter(name -> name.endsWith(PLACEMENT_SUFFIX))
        .filter(this::placesJournal)
        .findFirst();
  }

  /**
   * Returns whether the group is the journal's placement group, and not an application's group
   * whose name has the same suffix.
   */
  private boolean placesJournal(String name) {
    return inventory().partitions().stream()
        .map(ProcessGroups::placementGroupOf)
        .anyMatch(name::equals);
  }

  /**
   * Returns the cached inventory of the process. A process that has listed groups has one, unless
   * it has restarted since.
   */
  private RemoteAnswer.Inventory inventory() {
    if (inventory == null) {
      if (!(ask(new RemoteQuestion.Inventory()) instanceof RemoteAnswer.Inventory answer)) {
        throw RequestFailedException.refused("NoNode", process + " is still starting. Try again");
      }
      inventory = answer;
    }
    return inventory;
  }

  private RemoteAnswer ask(RemoteQuestion question) {
    return await(RemoteAdmin.of(system).ask(process, question, maxTimeout));
  }

  private <T> T await(CompletionStage<T> answer) {
    try {
      return ArteryAdmin.await(answer);
    } catch (RequestFailedException failed) {
      throw failed.withDetail(process + ": " + failed.detail());
    }
  }

  static String placementGroupOf(String partition) {
    return PartitionNames.placementGroupOf(PartitionNames.ofGroup(partition).whole());
  }

  private Group group(String at, String name) {
    return new Group(List.of(node(at, name)), grace);
  }

  private Node node(String at, String group) {
    return new Node("", new ArteryAdmin(system, at, group, maxTimeout, silent), true);
  }

  /** Returns the groups that contain this member, or whose members are unknown. */
  public static Map<String, Group> mayHave(String id, Map<String, Group> groups) {
    Map<String, Group> found = new LinkedHashMap<>(groups);
    inEach(groups, (name, group) -> group.survey().members())
        .forEach((name, members) -> {
          if (members.filter(present -> present.member(id).isEmpty()).isPresent()) {
            found.remove(name);
          }
        });
    return found;
  }

  /**
   * Does blocking work for {@link #AT_ONCE} groups at a time. The results are in the order of the
   * groups.
   */
  public static <G, T> Map<String, T> inEach(Map<String, G> groups, BiFunction<String, G, T> work) {
    ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
    try {
      List<Map.Entry<String, Future<T>>> begun = new ArrayList<>();
      groups.forEach((name, group) ->
          begun.add(Map.entry(name, threads.submit(() -> work.apply(name, group)))));
      Map<String, T> results = new LinkedHashMap<>();
      for (Map.Entry<String, Future<T>> each : begun) {
        results.put(each.getKey(), each.getValue().get());
      }
      return results;
    } catch (InterruptedException interrupted) {
      throw RequestFailedException.interrupted();
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof RuntimeException unchecked
          ? unchecked
          : new IllegalStateException(failed);
    } finally {
      threads.shutdownNow();
    }
  }
}
