package io.pekkoraft.cluster.backup;

import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteAnswer.Inventory;
import io.pekkoraft.cluster.remote.RemoteAnswer.Replica;
import io.pekkoraft.cluster.remote.RemoteQuestion;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/** An inventory of the groups and members in all processes of an application. */
public final class BackupSurvey {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** A running member and the address of its process. */
  public record Holder(String process, NodeId node, Replica replica) {
    String group() {
      return replica.group().group();
    }
  }

  private final Duration timeout;
  private final Set<String> asked = new TreeSet<>();
  private final Set<String> answered = new TreeSet<>();
  private final Map<NodeId, String> nodes = new TreeMap<>();
  private final Set<String> partitions = new TreeSet<>();
  private final Set<String> idle = new TreeSet<>();
  private final Map<String, List<Holder>> holders = new TreeMap<>();
  private String cluster = "";

  private BackupSurvey(Duration timeout) {
    this.timeout = timeout;
  }

  /**
   * Asks the given process and, transitively, all processes that it knows. Fails if the given
   * process does not answer.
   */
  static CompletionStage<BackupSurvey> from(RemoteAdmin admin, String process) {
    return from(admin, process, TIMEOUT);
  }

  /** Runs a survey with the given timeout for each process. */
  public static CompletionStage<BackupSurvey> from(
      RemoteAdmin admin, String process, Duration timeout) {
    BackupSurvey survey = new BackupSurvey(timeout);
    survey.asked.add(process);
    return survey.ask(admin, process).thenApply(done -> survey);
  }

  private CompletionStage<Done> ask(RemoteAdmin admin, String process) {
    return admin
        .ask(process, new RemoteQuestion.Inventory(), timeout)
        .thenCompose(answer ->
            Steps.forAll(
                add(process, answer),
                other -> ask(admin, other).exceptionally(silent -> Done.done())));
  }

  /**
   * Records an answer. Returns the processes that the answer names and that have not been asked
   * yet.
   */
  private synchronized List<String> add(String process, RemoteAnswer answer) {
    answered.add(process);
    if (!(answer instanceof Inventory inventory)) {
      return List.of(); // the process is starting, or has no data directory
    }
    if (!inventory.replicas().isEmpty()) {
      String named = inventory.replicas().get(0).group().cluster();
      if (!cluster.isEmpty() && !cluster.equals(named)) {
        return List.of(); // a process of another cluster now has a former member's address
      }
      cluster = named;
    }
    nodes.put(inventory.node(), process);
    partitions.addAll(inventory.partitions());
    idle.addAll(inventory.idle());
    for (Replica replica : inventory.replicas()) {
      holders
          .computeIfAbsent(replica.group().group(), name -> new ArrayList<>())
          .add(new Holder(process, inventory.node(), replica));
    }
    return inventory.processes().stream().filter(asked::add).toList();
  }

  /** Returns the addresses at which no process has answered. */
  public List<String> silent() {
    return asked.stream().filter(process -> !answered.contains(process)).toList();
  }

  Set<String> partitions() {
    return partitions;
  }

  /** Returns the groups that run somewhere, or that a process has on its disk. */
  public Set<String> groups() {
    Set<String> all = new TreeSet<>(holders.keySet());
    all.addAll(idle);
    all.addAll(partitions);
    return all;
  }

  boolean answers(NodeId node) {
    return nodes.containsKey(node);
  }

  /** Returns the addresses of the processes that have answered, by node id. */
  Map<NodeId, String> processes() {
    return nodes;
  }

  /**
   * Whether a restore, a recovery or a new formation has replaced all groups since the given set of
   * backups was written.
   */
  boolean hasReplaced(BackupSet set) {
    Map<String, GroupIdentity> running = identities();
    return set.groups().keySet().stream().anyMatch(running::containsKey)
        && set.groups().values().stream().noneMatch(entry -> running.containsValue(entry.group()));
  }

  /** Whether a set belongs to the running journal, judging by the partitions that have answered. */
  boolean isOfThisJournal(BackupSet set) {
    Map<String, GroupIdentity> running = identities();
    List<GroupIdentity> stored =
        set.groups().values().stream()
            .map(BackupSet.Entry::group)
            .filter(group -> partitions.contains(group.group()))
            .toList();
    return !stored.isEmpty()
        && stored.stream()
            .allMatch(group ->
                group.cluster().equals(cluster)
                    && running.getOrDefault(group.group(), group).equals(group));
  }

  /**
   * Returns a group's running members, except those of an epoch that a restore or a recovery has
   * replaced.
   */
  public List<Holder> holders(String group) {
    List<Holder> all = holders.getOrDefault(group, List.of());
    return all.stream()
        .filter(one ->
            all.stream()
                .noneMatch(other -> one.replica().group().isReplacedBy(other.replica().group())))
        .sorted(Comparator.comparing(Holder::process))
        .toList();
  }

  Optional<Holder> leader(String group) {
    return holders(group).stream()
        .filter(one -> one.replica().leads())
        .max(Comparator.comparingLong(one -> one.replica().term()));
  }

  /** Returns the member with the highest applied index. */
  Optional<Holder> fullest(String group) {
    return holders(group).stream()
        .filter(one -> one.replica().hasState())
        .max(Comparator.comparingLong(one -> one.replica().appliedIndex()));
  }

  /** Returns the identities of the running groups, by name. */
  Map<String, GroupIdentity> identities() {
    Map<String, GroupIdentity> all = new TreeMap<>();
    for (String group : holders.keySet()) {
      leader(group)
          .or(() -> holders(group).stream().findFirst())
          .ifPresent(one -> all.put(group, one.replica().group()));
    }
    return all;
  }

  /**
   * Returns a reason why the journal cannot be backed up now, if there is one. The reason comes
   * from a partition's leader. If a partition has no leader, it comes from the member with the
   * highest applied index.
   */
  Optional<String> obstacle() {
    return partitions.stream()
        .flatMap(group -> leader(group).or(() -> fullest(group)).stream())
        .map(one -> one.replica().obstacle())
        .filter(why -> !why.isEmpty())
        .findFirst();
  }

  /** Returns an error message if any partition has no leader. */
  Optional<String> lackOfLeaders() {
    List<String> lacking = partitions.stream().filter(group -> leader(group).isEmpty()).toList();
    return lacking.isEmpty()
        ? Optional.empty()
        : Optional.of("no leader answers for " + String.join(", ", lacking));
  }
}
