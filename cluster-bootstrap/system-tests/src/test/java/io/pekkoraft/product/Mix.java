package io.pekkoraft.product;

import io.pekkoraft.journal.protocol.Partitioning;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * The definition of a run: a seed, and the names of its features, faults and operations. {@link
 * Draw} normally chooses the names. A mix that is parsed from text stays the same even if {@code
 * Draw} is later changed.
 */
final class Mix {
  /** How the group begins. */
  enum Founders {
    THREE_MEMBERS,
    TWO_AND_A_WITNESS,
    GROWN_FROM_ONE
  }

  /** The role of node d, which joins later. {@code STANDBY} also enables the autopilot. */
  enum Fourth {
    NO_FOURTH,
    VOTER,
    LEARNER,
    STANDBY
  }

  enum Feature {
    DURABLE_STATE(0.5),
    FREQUENT_SNAPSHOTS(0.5),
    SCHEDULED_BACKUPS(0.5),
    REMOTE_CLIENT(0.5),
    THROWING_CODE(0.5),
    CLOCK_DRIFT(0.5),
    /** The workloads pause half as long. Most runs are lightly loaded, to be quick. */
    HEAVY_LOAD(0.2),
    /**
     * The {@link Ledger} reports such a large state size that members retain their log for an
     * absent member.
     */
    LARGE_LEDGER(0.3),
    STRUCTURES(0.35),
    JOURNAL(0.45),
    PARTITIONS(0.25),
    SLEEP(0.25),
    SPREADING(0.2),
    /**
     * The operator forms the groups, as on a network. In some runs, all members are also set to
     * join. Without this feature, they have {@code auto-init}.
     */
    EXPLICIT_FORMING(0.35);

    /** The probability that a seed enables this feature, if the {@link Rules} permit it. */
    final double share;

    Feature(double share) {
      this.share = share;
    }
  }

  final long seed;
  final Founders founders;
  final Fourth fourth;
  final List<Workload.Kind> workloads;
  final List<Fault> faults;
  final List<Operation> operations = new ArrayList<>();

  /** The groups that run on every node except the client. */
  final List<Group> groups;

  private final List<Feature> features;

  /**
   * @param names names from the {@link Catalog}. The operations run in the given order, one per
   *     round.
   * @throws IllegalArgumentException if the combination is invalid
   */
  Mix(long seed, List<String> names) {
    this.seed = seed;
    for (String name : names) {
      Catalog.requireKnown(name);
      Rules.objection(name, names)
          .ifPresent(reason -> {
            throw new IllegalArgumentException(reason);
          });
    }
    founders = oneAmong(Founders.values(), names);
    fourth = oneAmong(Fourth.values(), names);
    features = among(Feature.values(), names);
    workloads = Catalog.WORKLOADS.stream().filter(one -> names.contains(one.name())).toList();
    faults = Catalog.FAULTS.stream().filter(one -> names.contains(one.name())).toList();
    groups = unplacedGroups();
    for (String name : names) {
      Catalog.allOperations()
          .filter(one -> one.name().equals(name))
          .findFirst()
          .ifPresent(operations::add);
    }
  }

  /** Reads what {@link #toString} has written. */
  static Mix parse(long seed, String names) {
    return new Mix(seed, Stream.of(names.split(",", -1)).map(String::strip).toList());
  }

  static <E extends Enum<E>> List<E> among(E[] values, List<String> names) {
    return Stream.of(values).filter(one -> names.contains(one.name())).toList();
  }

  private static <E extends Enum<E>> E oneAmong(E[] values, List<String> names) {
    List<E> named = among(values, names);
    if (named.size() != 1) {
      throw new IllegalArgumentException("a run needs exactly one of " + List.of(values));
    }
    return named.get(0);
  }

  private List<Group> unplacedGroups() {
    List<Group> all = new ArrayList<>(List.of(Group.LEDGER));
    workloads.stream()
        .map(Workload.Kind::group)
        .filter(one -> one != Group.JOURNAL)
        .forEach(all::add);
    if (has(Feature.STRUCTURES)) {
      all.add(Group.STRUCTURES);
    }
    if (has(Feature.JOURNAL) && !hasPlacement()) {
      all.addAll(partitions());
    }
    return all.stream().distinct().sorted().toList();
  }

  /** Returns an independent random stream for the given name. */
  SplittableRandom stream(String name) {
    return Draw.stream(seed, name);
  }

  /**
   * Returns whether idle groups sleep because the process has many groups, rather than because a
   * setting enables sleep.
   */
  boolean sleepsAutomatically() {
    return has(Feature.SLEEP) && stream("automatic sleep").nextInt(3) == 2;
  }

  boolean has(Feature feature) {
    return features.contains(feature);
  }

  boolean hasPlacement() {
    return workloads.contains(Catalog.PLACEMENT);
  }

  /** Whether there are more storage nodes than replicas, so that one can be retired. */
  boolean hasSpareStorageNode() {
    return hasPlacement() && (fourth == Fourth.VOTER || fourth == Fourth.STANDBY);
  }

  boolean hasAutopilot() {
    return fourth == Fourth.STANDBY;
  }

  /** The groups that store the journal, if there is one. */
  List<Group> partitions() {
    return has(Feature.PARTITIONS) ? Group.PARTITIONS : List.of(Group.JOURNAL);
  }

  Group partitionOf(String persistenceId) {
    List<Group> all = partitions();
    return all.get(new Partitioning(Group.JOURNAL.id, all.size()).ofId(persistenceId));
  }

  List<Group> groupsAndPartitions() {
    return hasPlacement() ? Stream.concat(groups.stream(), partitions().stream()).toList() : groups;
  }

  /** Returns the options that apply to the whole run, in the order of {@link Catalog#FEATURES}. */
  List<String> features() {
    List<String> names = new ArrayList<>(List.of(founders.name(), fourth.name()));
    features.forEach(feature -> names.add(feature.name()));
    workloads.forEach(workload -> names.add(workload.name()));
    return names;
  }

  /** The names of the features, faults and operations. */
  List<String> names() {
    List<String> names = features();
    faults.forEach(fault -> names.add(fault.name()));
    operations.forEach(operation -> names.add(operation.name()));
    return names;
  }

  @Override
  public String toString() {
    return String.join(",", names());
  }
}
