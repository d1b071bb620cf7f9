package io.pekkoraft.product;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** All that a seed can draw. */
final class Catalog {
  static final List<Workload.Kind> WORKLOADS =
      List.of(
          new Workload.Kind("commands", 1, Group.LEDGER, CommandWorkload::new),
          new Workload.Kind("reads", 1, Group.LEDGER, ReadWorkload::new),
          new Workload.Kind("readiness", 1, Group.LEDGER, ReadinessWorkload::new),
          new Workload.Kind("sessions", 0.6, Group.LEDGER, SessionWorkload::one),
          new Workload.Kind("session pool", 0.2, Group.LEDGER, SessionWorkload::pool),
          new Workload.Kind("idempotency keys", 0.3, Group.LEDGER, OnceWorkload::new),
          new Workload.Kind("timers and effects", 0.5, Group.LEDGER, EffectWorkload::new),
          new Workload.Kind("manual backups", 0.2, Group.LEDGER, BackupWorkload::new),
          new Workload.Kind("maps", 0.15, Group.STRUCTURES, MapWorkload::new),
          new Workload.Kind("lock", 0.25, Group.STRUCTURES, LockWorkload::lock),
          new Workload.Kind("semaphore", 0.1, Group.STRUCTURES, LockWorkload::semaphore),
          new Workload.Kind("contested key", 0.1, Group.STRUCTURES, LockWorkload::contestedKey),
          new Workload.Kind("latch", 0.15, Group.STRUCTURES, LatchWorkload::new),
          new Workload.Kind("ephemeral keys", 0.15, Group.STRUCTURES, EphemeralKeyWorkload::new),
          new Workload.Kind("watches", 0.25, Group.STRUCTURES, WatchWorkload::new),
          new Workload.Kind("singleton", 0.25, Group.COORDINATION, SingletonWorkload::new));

  /** The first seed that draws from {@link #LATER_WORKLOADS}. */
  static final long FIRST_LATER_SEED = 10_001;

  /** Lower seeds never draw these, so the seeds that are recorded for mutants stay valid. */
  static final List<Workload.Kind> LATER_WORKLOADS =
      List.of(
          new Workload.Kind("replicated state", 0.7, Group.REPLICATED, ReplicatedWorkload::new),
          new Workload.Kind("streams", 0.7, Group.STRUCTURES, StreamWorkload::new),
          new Workload.Kind("withLock", 0.7, Group.STRUCTURES, WithLockWorkload::new),
          new Workload.Kind("map calls", 0.7, Group.STRUCTURES, MapCallsWorkload::new));

  /** The first seed that draws from {@link #JOURNAL_WORKLOADS} instead. */
  static final long FIRST_JOURNAL_SEED = 20_001;

  static final List<Workload.Kind> JOURNAL_WORKLOADS =
      List.of(
          new Workload.Kind("entities", 1, Group.JOURNAL, EntityWorkload::new),
          new Workload.Kind("events by tag", 0.7, Group.JOURNAL, EventQueryWorkload::byTag),
          new Workload.Kind("events by slices", 0.7, Group.JOURNAL, EventQueryWorkload::bySlices));

  /** The first seed that draws from {@link #STATE_WORKLOADS}, and may have a large ledger. */
  static final long FIRST_STATE_SEED = 30_001;

  /** To keep their runs short, these are combined only with the workloads of the ledger. */
  static final List<Workload.Kind> STATE_WORKLOADS =
      List.of(
          new Workload.Kind("entities", 1, Group.JOURNAL, EntityWorkload::new),
          new Workload.Kind("projections", 0.7, Group.JOURNAL, ProjectionWorkload::new),
          new Workload.Kind("durable states", 1, Group.JOURNAL, StateWorkload::new),
          new Workload.Kind("state changes", 0.7, Group.JOURNAL, StateQueryWorkload::new));

  /** The first seed that has {@link #IDLE_WORKLOADS}. A seed with one of those has sleep on. */
  static final long FIRST_SLEEP_SEED = 50_001;

  static final List<Workload.Kind> IDLE_WORKLOADS =
      List.of(
          IdleWorkload.kind("an unused group", 1, Group.UNUSED, 0),
          IdleWorkload.kind("a rarely used group", 1, Group.RARELY_USED, 8_000),
          IdleWorkload.kind("a lightly used group", 0.7, Group.LIGHTLY_USED, 2_000));

  /** The first seed whose journal has partitions. */
  static final long FIRST_PARTITION_SEED = 60_001;

  static final Workload.Kind PARTITIONED_ENTITIES =
      new Workload.Kind("entities in partitions", 1, Group.JOURNAL, EntityWorkload::new);

  static final List<Workload.Kind> PARTITION_WORKLOADS =
      Stream.concat(
              Stream.of(PARTITIONED_ENTITIES),
              Stream.of(JOURNAL_WORKLOADS, STATE_WORKLOADS)
                  .flatMap(List::stream)
                  .filter(kind -> !kind.name().equals("entities")))
          .toList();

  /** The first seed whose partitions have three replicas on four nodes, and move. */
  static final long FIRST_PLACEMENT_SEED = 70_001;

  static final Workload.Kind PLACEMENT =
      new Workload.Kind("placement", 1, Group.PLACEMENT, PlacementWorkload::new);

  /** Seeds with placement begin and end with this, and draw one of the next list in between. */
  static final Operation RETIREMENT = new RetirementOperation();

  static final List<Operation> PLACEMENT_OPERATIONS =
      List.of(
          new LostDiskOperation(),
          new OutageOperation(),
          new RecoveryOperation(),
          new RestoreOperation());

  /** The first seed whose processes spread the leaders of the ledger and the idle groups. */
  static final long FIRST_SPREAD_SEED = 80_001;

  /** It makes no requests. {@link IdleGroups} checks its result. */
  static final Workload.Kind SPREADING =
      new Workload.Kind("spreading", 1, Group.LEDGER, run -> process -> {});

  /**
   * The workloads of each range of seeds, by its first seed. A range ends where the next begins.
   */
  private static final NavigableMap<Long, List<Workload.Kind>> RANGES = new TreeMap<>();

  static {
    RANGES.put(Long.MIN_VALUE, WORKLOADS);
    RANGES.put(FIRST_LATER_SEED, besideAll(LATER_WORKLOADS));
    RANGES.put(FIRST_JOURNAL_SEED, besideAll(JOURNAL_WORKLOADS));
    RANGES.put(FIRST_STATE_SEED, besideLedger(STATE_WORKLOADS));
    RANGES.put(DowningWorkload.FIRST_SEED, besideAll(List.of(DowningWorkload.KIND)));
    RANGES.put(FIRST_SLEEP_SEED, besideLedger(IDLE_WORKLOADS));
    RANGES.put(FIRST_PARTITION_SEED, besideLedger(PARTITION_WORKLOADS));
    RANGES.put(
        FIRST_PLACEMENT_SEED,
        besideLedger(Stream.concat(PARTITION_WORKLOADS.stream(), Stream.of(PLACEMENT)).toList()));
    RANGES.put(
        FIRST_SPREAD_SEED,
        besideLedger(Stream.concat(IDLE_WORKLOADS.stream(), Stream.of(SPREADING)).toList()));
    RANGES.put(
        CrowdWorkload.FIRST_SEED,
        besideLedger(
            Stream.concat(IDLE_WORKLOADS.stream(), Stream.of(CrowdWorkload.KIND)).toList()));
  }

  static final String LARGE_LEDGER = "large ledger";

  /** Takes the place of one of the first three operations if the ledger is large. */
  static final Operation ABSENCE = new AbsenceOperation();

  static final List<Operation> OPERATIONS =
      List.of(
          new LostDiskOperation(),
          new UnreachableReplacementOperation(),
          new DamageOperation(),
          new OutageOperation(),
          new RemovalOperation(),
          new MoveOperation(),
          new UpgradeOperation(),
          new RecoveryOperation(),
          new RestoreOperation(),
          new SecondFormationOperation(),
          new PoisonOperation(),
          new ExtremeValuesOperation(),
          new BurstOperation(),
          new BulkLoadOperation(),
          new BlockingCallbackOperation());

  /** Some runs go on with a fourth round, which stops the ledger's group in running processes. */
  static final List<Operation> GROUP_OPERATIONS =
      List.of(
          new GroupRestartOperation(), new MemberDeletionOperation(), new GroupDeletionOperation());

  /** The fifth and last round of those runs. */
  static final List<Operation> FINAL_OPERATIONS =
      List.of(
          new InterruptedDeletionOperation(),
          new SmallLogBudgetOperation(),
          new RecoveryOperation(),
          new LostDiskOperation());

  static final List<Fault> FAULTS =
      Stream.of(NetworkFaults.ALL, ProcessFaults.ALL, DiskFaults.ALL)
          .flatMap(List::stream)
          .toList();

  private Catalog() {}

  static Stream<Workload.Kind> workloadsOf(long seed) {
    return Objects.requireNonNull(RANGES.floorEntry(seed)).getValue().stream();
  }

  private static List<Workload.Kind> besideAll(List<Workload.Kind> further) {
    return Stream.concat(WORKLOADS.stream(), further.stream()).toList();
  }

  private static List<Workload.Kind> besideLedger(List<Workload.Kind> further) {
    return Stream.concat(
            WORKLOADS.stream().filter(kind -> kind.group() == Group.LEDGER), further.stream())
        .toList();
  }

  /** The first seed that can draw this workload, operation, fault, feature or group. */
  static long firstSeedWith(String name) {
    if (namesOfStateSeeds().contains(name)) {
      return FIRST_STATE_SEED;
    }
    if (names().contains(name)) {
      return 1;
    }
    for (Map.Entry<Long, List<Workload.Kind>> range : RANGES.entrySet()) {
      if (range.getValue().stream()
          .anyMatch(kind -> kind.name().equals(name) || kind.group().name().equals(name))) {
        return Math.max(1, range.getKey());
      }
    }
    throw new IllegalArgumentException("no seed can draw '" + name + "': see Catalog for names");
  }

  static boolean isStateSeed(long seed) {
    return seed >= FIRST_STATE_SEED && seed < DowningWorkload.FIRST_SEED;
  }

  /** The names of what the seeds from {@link #FIRST_STATE_SEED} on add. */
  static List<String> namesOfStateSeeds() {
    return Stream.concat(
            STATE_WORKLOADS.stream().map(Workload.Kind::name),
            Stream.of(LARGE_LEDGER, ABSENCE.name()))
        .toList();
  }

  /** The names of all that a sweep has to reach. */
  static List<String> names() {
    List<String> names = new ArrayList<>();
    Stream.<Enum<?>[]>of(
            Mix.Founders.values(), Mix.Fourth.values(), Mix.Feature.values(), Situation.values())
        .flatMap(Stream::of)
        .forEach(one -> names.add(one.name()));
    WORKLOADS.forEach(one -> names.add(one.name()));
    Stream.of(OPERATIONS, GROUP_OPERATIONS, FINAL_OPERATIONS)
        .flatMap(List::stream)
        .map(Operation::name)
        .distinct()
        .forEach(names::add);
    FAULTS.forEach(one -> names.add(one.name()));
    return names;
  }
}
