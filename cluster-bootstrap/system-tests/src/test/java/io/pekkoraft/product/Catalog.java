package io.pekkoraft.product;

import java.util.List;
import java.util.stream.Stream;

/**
 * Lists all features, workloads, operations and faults that a run of the random test can have.
 * {@link Rules} defines their valid combinations.
 */
final class Catalog {
  static final Workload.Kind PLACEMENT =
      new Workload.Kind("placement", 0.3, Group.PLACEMENT, PlacementWorkload::new);

  /** A run starts its workloads in this order. */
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
          new Workload.Kind("maps", 0.4, Group.STRUCTURES, MapWorkload::new),
          new Workload.Kind("lock", 0.5, Group.STRUCTURES, LockWorkload::lock),
          new Workload.Kind("semaphore", 0.3, Group.STRUCTURES, LockWorkload::semaphore),
          new Workload.Kind("contested key", 0.3, Group.STRUCTURES, LockWorkload::contestedKey),
          new Workload.Kind("latch", 0.3, Group.STRUCTURES, LatchWorkload::new),
          new Workload.Kind("ephemeral keys", 0.3, Group.STRUCTURES, EphemeralKeyWorkload::new),
          new Workload.Kind("watches", 0.5, Group.STRUCTURES, WatchWorkload::new),
          new Workload.Kind("singleton", 0.25, Group.COORDINATION, SingletonWorkload::new),
          new Workload.Kind("replicated state", 0.2, Group.REPLICATED, ReplicatedWorkload::new),
          new Workload.Kind("streams", 0.3, Group.STRUCTURES, StreamWorkload::new),
          new Workload.Kind("withLock", 0.3, Group.STRUCTURES, WithLockWorkload::new),
          new Workload.Kind("map calls", 0.3, Group.STRUCTURES, MapCallsWorkload::new),
          new Workload.Kind("entities", 0.9, Group.JOURNAL, EntityWorkload::new),
          new Workload.Kind("events by tag", 0.3, Group.JOURNAL, EventQueryWorkload::byTag),
          new Workload.Kind("events by slices", 0.3, Group.JOURNAL, EventQueryWorkload::bySlices),
          new Workload.Kind("projections", 0.3, Group.JOURNAL, ProjectionWorkload::new),
          new Workload.Kind("durable states", 0.4, Group.JOURNAL, StateWorkload::new),
          new Workload.Kind("state changes", 0.6, Group.JOURNAL, StateQueryWorkload::new),
          PLACEMENT,
          DowningWorkload.KIND,
          IdleWorkload.kind("an unused group", 1, Group.UNUSED, 0),
          IdleWorkload.kind("a rarely used group", 0.7, Group.RARELY_USED, 8_000),
          IdleWorkload.kind("a lightly used group", 0.5, Group.LIGHTLY_USED, 2_000),
          CrowdWorkload.KIND);

  /** Each of a run's first three rounds performs one of these operations. */
  static final List<Operation> OPERATIONS =
      List.of(
          new LostDiskOperation(),
          new EmptiedDisksOperation(),
          new UnreachableReplacementOperation(),
          new DamageOperation(),
          new LowDisksOperation(),
          new OutageOperation(),
          new AbsenceOperation(),
          RemovalOperation.fromEachGroup(),
          RemovalOperation.fromAllGroups(),
          new RetirementOperation(),
          new MoveOperation(),
          new OlderCopyOperation(),
          new UpgradeOperation(),
          new RecoveryOperation(),
          new ReplacedMembersOperation(),
          new RestoreOperation(),
          new RepairOperation(),
          new SecondFormationOperation(),
          new PoisonOperation(),
          new ExtremeValuesOperation(),
          new BurstOperation(),
          new BulkLoadOperation(),
          new BlockingCallbackOperation());

  /**
   * The operations for the fourth round, which only some runs have. They stop the {@link Ledger}
   * group while the processes keep running.
   */
  static final List<Operation> GROUP_OPERATIONS =
      List.of(
          new GroupRestartOperation(), new MemberDeletionOperation(), new GroupDeletionOperation());

  /** The operations for the fifth round. Every run with a fourth round also has a fifth. */
  static final List<Operation> FINAL_OPERATIONS =
      List.of(
          new InterruptedDeletionOperation(),
          new SmallLogBudgetOperation(),
          new RecoveryOperation(),
          new LostDiskOperation());

  /** Each of these may add a round at the end of a run that has the journal. */
  static final List<Operation> JOURNAL_OPERATIONS =
      List.of(
          new ErasureOperation(), new ProjectionControlOperation(), new HangingReadsOperation());

  /** Any run may end with a round of this operation. */
  static final Operation LAST_OPERATION = new TransientErrorsOperation();

  static final List<Fault> FAULTS =
      Stream.of(NetworkFaults.ALL, ProcessFaults.ALL, DiskFaults.ALL)
          .flatMap(List::stream)
          .toList();

  /**
   * The names of the options that apply to a whole run. A {@link Sweep} over many seeds must cover
   * each valid pair of them.
   */
  static final List<String> FEATURES =
      Stream.concat(
              Stream.<Enum<?>[]>of(Mix.Founders.values(), Mix.Fourth.values(), Mix.Feature.values())
                  .flatMap(Stream::of)
                  .map(Enum::name),
              WORKLOADS.stream().map(Workload.Kind::name))
          .toList();

  /** The names of all operations and faults. */
  static final List<String> EVENTS =
      Stream.concat(allOperations().map(Operation::name), FAULTS.stream().map(Fault::name))
          .distinct()
          .toList();

  private Catalog() {}

  static Stream<Operation> allOperations() {
    return Stream.of(
            OPERATIONS,
            GROUP_OPERATIONS,
            FINAL_OPERATIONS,
            JOURNAL_OPERATIONS,
            List.of(LAST_OPERATION))
        .flatMap(List::stream);
  }

  static void requireKnown(String name) {
    if (!FEATURES.contains(name) && !EVENTS.contains(name)) {
      throw new IllegalArgumentException("no seed can draw '" + name + "': see Catalog for names");
    }
  }
}
