package io.pekkoraft.product;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * What a seed switches on (swarm testing). Each choice depends only on the seed and on its own
 * name, so a new entry in the catalog leaves the other choices of a seed as they are.
 */
final class Mix {
  /** How the group begins. */
  enum Founders {
    THREE_MEMBERS,
    TWO_AND_A_WITNESS,
    GROWN_FROM_ONE
  }

  /** The process d, which joins later. A standby comes with the autopilot. */
  enum Fourth {
    NO_FOURTH,
    VOTER,
    LEARNER,
    STANDBY
  }

  enum Feature {
    DURABLE_STATE,
    FREQUENT_SNAPSHOTS,
    SCHEDULED_BACKUPS,
    REMOTE_CLIENT,
    THROWING_CODE,
    CLOCK_DRIFT
  }

  private static final int ROUNDS = 3;

  /** The name and the share of the runs that go on with two more rounds. */
  private static final String GROUP_ROUNDS = "group rounds";

  private static final double GROUP_ROUNDS_SHARE = 0.4;

  /** What is never drawn, to narrow a failure down. */
  private static final List<String> WITHOUT =
      List.of(System.getProperty("raft.swarm.without", "").split(",", -1));

  final long seed;
  final Founders founders;
  final Fourth fourth;

  /** The workloads' pauses are multiplied by it. Most runs are lightly loaded, to be quick. */
  final int slowness;

  /** Whether the ledger is a {@code DurableState} that reports a large size. */
  final boolean hasLargeLedger;

  final List<Feature> features;
  final List<Workload.Kind> workloads;
  final List<Group> groups;
  final List<Fault> faults;
  final List<Operation> operations = new ArrayList<>();

  Mix(long seed) {
    this.seed = seed;

    workloads = Catalog.workloadsOf(seed).filter(one -> draws(one.name(), one.share())).toList();
    Founders first = Founders.values()[stream("founders").nextInt(Founders.values().length)];
    founders =
        first == Founders.TWO_AND_A_WITNESS && hasPlacement() ? Founders.THREE_MEMBERS : first;
    Fourth drawn = Fourth.values()[stream("fourth").nextInt(Fourth.values().length)];
    if (hasPlacement() && drawn != Fourth.STANDBY) {
      drawn = Fourth.VOTER;
    }
    // The autopilot, which comes with a standby, would keep all groups awake.
    fourth = drawn == Fourth.STANDBY && hasSleep() ? Fourth.NO_FOURTH : drawn;
    slowness = stream("load").nextInt(5) == 0 ? 1 : 2;
    hasLargeLedger = Catalog.isStateSeed(seed) && draws(Catalog.LARGE_LEDGER, 0.6);
    features =
        Stream.of(Feature.values())
            .filter(
                one -> draws(one.name(), 0.5) || (hasLargeLedger && one == Feature.DURABLE_STATE))
            .toList();
    groups =
        workloads.stream()
            .map(Workload.Kind::group)
            .filter(group -> group != Group.JOURNAL || !hasPlacement())
            .flatMap(
                group ->
                    group == Group.JOURNAL && hasPartitions()
                        ? Group.PARTITIONS.stream()
                        : Stream.of(group))
            .distinct()
            .sorted()
            .toList();
    faults = Catalog.FAULTS.stream().filter(one -> draws(one.name(), 0.6)).toList();
    if (hasPlacement()) {
      operations.add(Catalog.RETIREMENT);
      addRound(Catalog.PLACEMENT_OPERATIONS);
      operations.add(Catalog.RETIREMENT);
      return;
    }
    for (int round = 0; round < ROUNDS; round++) {
      addRound(Catalog.OPERATIONS);
    }
    if (hasLargeLedger && !WITHOUT.contains(Catalog.ABSENCE.name())) {
      operations.set(stream(Catalog.ABSENCE.name()).nextInt(ROUNDS), Catalog.ABSENCE);
    }
    if (draws(GROUP_ROUNDS, GROUP_ROUNDS_SHARE)) {
      addRound(Catalog.GROUP_OPERATIONS);
      addRound(Catalog.FINAL_OPERATIONS);
    }
  }

  /** A random stream of its own for each name. */
  SplittableRandom stream(String name) {
    return new SplittableRandom(new SplittableRandom(seed).nextLong() + name.hashCode()).split();
  }

  /** One seed in twenty has everything on at once. */
  private boolean draws(String name, double share) {
    return !WITHOUT.contains(name) && (seed % 20 == 0 || stream(name).nextDouble() < share);
  }

  /** Each operation draws an exponential time by its weight, and the earliest one is taken. */
  private void addRound(List<Operation> choices) {
    int round = operations.size();
    choices.stream()
        .filter(one -> one.fits(this) && !WITHOUT.contains(one.name()))
        .min(
            Comparator.comparingDouble(
                one -> -Math.log(stream(round + one.name()).nextDouble()) / one.weight()))
        .ifPresent(operations::add);
  }

  boolean has(Feature feature) {
    return features.contains(feature);
  }

  boolean hasPartitions() {
    return workloads.contains(Catalog.PARTITIONED_ENTITIES);
  }

  boolean hasPlacement() {
    return workloads.contains(Catalog.PLACEMENT);
  }

  List<Group> groupsAndPartitions() {
    return hasPlacement()
        ? Stream.concat(groups.stream(), Group.PARTITIONS.stream()).toList()
        : groups;
  }

  boolean hasSleep() {
    return workloads.stream().anyMatch(Catalog.IDLE_WORKLOADS::contains);
  }

  boolean hasSpreading() {
    return workloads.contains(Catalog.SPREADING);
  }

  boolean hasAutopilot() {
    return fourth == Fourth.STANDBY;
  }

  /** The names of what is on for the whole run. */
  List<String> names() {
    List<String> names = new ArrayList<>(List.of(founders.name(), fourth.name()));
    features.forEach(feature -> names.add(feature.name()));
    if (hasLargeLedger) {
      names.add(Catalog.LARGE_LEDGER);
    }
    workloads.forEach(workload -> names.add(workload.name()));
    return names;
  }
}
