package io.pekkoraft.host;

import io.pekkoraft.api.FileBackedState;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.client.Clients;
import io.pekkoraft.client.RequestQueue;
import io.pekkoraft.codec.SerializationCheck;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.log.UnloadRule;
import io.pekkoraft.machine.Applier;
import io.pekkoraft.machine.EffectWatch;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.RequestTracer;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.observe.AbsenceLog;
import io.pekkoraft.observe.DecisionHistory;
import io.pekkoraft.observe.FlightRecorder;
import io.pekkoraft.observe.GroupLogs;
import io.pekkoraft.observe.LoggingObserver;
import io.pekkoraft.observe.RequestTracers;
import io.pekkoraft.persistence.Journal;
import io.pekkoraft.persistence.JournalSettings;
import io.pekkoraft.persistence.PersistentJournal;
import io.pekkoraft.persistence.RecoveredLog;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageProvider;
import io.pekkoraft.persistence.snapshot.SnapshotFiles;
import io.pekkoraft.role.Recovering;
import io.pekkoraft.role.Subsystems;
import io.pekkoraft.role.context.NodeIdentity;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.role.context.RoleSettings;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.AddressBook;
import io.pekkoraft.transport.MemberActors;
import io.pekkoraft.transport.RemotingCheck;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** Starts a member of a group in an actor system. */
public final class RaftNode {
  public static final String DISPATCHER = MemberActors.DISPATCHER;
  static final String STATE_MACHINE_DISPATCHER = "pekko-raft.state-machine-dispatcher";
  private static final String SNAPSHOT_DISPATCHER = "pekko-raft.snapshot-dispatcher";
  private static final String SNAPSHOT_STORAGE = "pekko-raft.snapshot-storage-provider";

  private RaftNode() {}

  /**
   * Returns the name of a member's actor below {@code /system}. All members of a group use the same
   * name.
   */
  public static String actorName(GroupIdentity group) {
    return MemberActors.name(group.group());
  }

  /**
   * Starts a member without waiting for it to read its log. While it reads the log, and whenever
   * there is no leader, requests are rejected with a reason. If this method throws, nothing is left
   * running.
   *
   * @param system the actor system, whose Artery address must be this member's address in {@code
   *     settings.members()}
   * @return the member's handle
   * @throws IllegalStateException if the system's serialization or remoting is configured in a way
   *     that would lose Raft messages; the exception names the settings to change
   * @throws UncheckedIOException if the snapshot directory cannot be used
   * @throws org.apache.pekko.actor.InvalidActorNameException if a member of the group already runs
   *     in this actor system
   */
  public static RaftGroup start(ActorSystem<?> system, RaftNodeSettings settings) {
    return start(system, settings, new AddressBook(addresses(settings.members())));
  }

  /**
   * Like {@link #start(ActorSystem, RaftNodeSettings)}, for members whose addresses may change.
   *
   * @param book the members' current addresses
   */
  public static RaftGroup start(
      ActorSystem<?> system, RaftNodeSettings settings, AddressBook book) {
    return start(system, settings, book, reason -> {});
  }

  /**
   * Like {@link #start(ActorSystem, RaftNodeSettings, AddressBook)}, with a failure callback.
   *
   * @param onFailure receives the reason if the member fails. It is called at most once, in the
   *     member's actor, and must not throw
   */
  public static RaftGroup start(
      ActorSystem<?> system,
      RaftNodeSettings settings,
      AddressBook book,
      Consumer<String> onFailure) {
    NodeObserver observer =
        new NodeObserver() {
          @Override
          public void failed(String reason, Throwable cause) {
            onFailure.accept(reason);
          }
        };
    Listeners listeners = Listeners.in(system);
    HostedMember member = start(system, settings, book, observer, listeners);
    var unused = member.ended().thenRun(listeners::close);
    return member;
  }

  /**
   * Like {@link #start(ActorSystem, RaftNodeSettings, AddressBook)}, with an observer.
   *
   * @param observer is called in the member's actor, and must neither block nor throw
   * @param listeners the application's listeners
   */
  public static HostedMember start(
      ActorSystem<?> system,
      RaftNodeSettings settings,
      AddressBook book,
      NodeObserver observer,
      Listeners listeners) {
    SerializationCheck.check(system);
    RemotingCheck.check(system);
    Host host = Host.of(system);
    SnapshotBudget unusedYet = host.snapshotBudget(); // fail early on an invalid setting
    LogMemory unusedYetToo = host.logMemory();
    RemotingCheck.checkSizes(system, settings.protocol(), settings.group().group());
    host.open(null);
    TimeAndChance time = TimeAndChance.of(system);
    if (!settings.witness() && settings.stateMachine().newestVersion() < 1) {
      throw new IllegalArgumentException(
          "StateMachine.newestVersion must be at least 1, but is "
              + settings.stateMachine().newestVersion());
    }
    RequestQueue requestQueue = host.newRequestQueue(settings);
    requestQueue.setTracer(tracer(system, settings));
    if (!settings.witness() && settings.stateMachine().usesTime()) {
      requestQueue.enableTimestamps();
    }
    SnapshotFiles files = open(system, settings.snapshotDirectory());
    DecisionHistory history = new DecisionHistory(time::monotonicNanos);
    FlightRecorder recorder =
        new FlightRecorder(time, settings.group(), settings.self(), host.flightBudget());
    KeptProcesses kept = new KeptProcesses(book);
    NodeObserver all =
        NodeObservers.both(
            NodeObservers.both(
                new LoggingObserver(
                    settings.group(), settings.self(), history, recorder, GroupLogs.of(system)),
                AbsenceLog.of(system).observer(settings.group().group(), settings.self())),
            NodeObservers.both(observer, listeners));
    MemberCleanup cleanup = new MemberCleanup(system, requestQueue, files);
    EffectWatch effects = new EffectWatch(time::monotonicNanos);
    SenderCheck members = new SenderCheck(system, book, actorName(settings.group()));
    try {
      SleepPermission sleep = new SleepPermission(system, settings);
      cleanup.start(actorName(settings.group()));
      ActorRef<NodeCommand> node =
          host.transport()
              .start(
                  behavior(
                      settings,
                      book,
                      requestQueue,
                      files,
                      cleanup,
                      recorder,
                      effects,
                      sleep,
                      NodeObservers.both(kept, all)),
                  actorName(settings.group()),
                  host.eventLoop(),
                  NodeCommand.Envelope.class,
                  members);
      members.tell(node);
      Runnable unwatch =
          host.transport()
              .watch(
                  kept::addresses,
                  process ->
                      book.membersAt(process)
                          .forEach(peer -> node.tell(new NodeCommand.ConnectionClosed(peer))),
                  () -> {
                    if (sleep.isGiven()) {
                      node.tell(new NodeCommand.ContactChanged());
                    }
                  });
      cleanup.watch(node);
      var unused = cleanup.ended().thenRun(unwatch);
      requestQueue.open(() -> node.tell(new NodeCommand.Proposals(requestQueue::draw)));
      Runnable unserve =
          Clients.of(system)
              .serve(settings.group().group(), new MemberForClients(requestQueue, node, book));
      var unusedToo = cleanup.ended().thenRun(unserve);
      var unusedBudget = cleanup.ended().thenRun(host.flightBudget().add());
      var unusedEnd = cleanup.ended().thenRun(listeners::ended);
      return new LocalRaftGroup(
          system,
          requestQueue,
          node,
          history,
          recorder,
          new LastStatus(initialStatus(settings), time::monotonicNanos, cleanup.ended()::isDone),
          cleanup.leadership(),
          listeners,
          new OrderedStop(system, requestQueue, cleanup.ended()),
          book,
          effects,
          new Backups(system, settings.group(), files));
    } catch (RuntimeException | Error failed) {
      cleanup.startFailed();
      throw failed;
    }
  }

  private static RequestTracer tracer(ActorSystem<?> system, RaftNodeSettings settings) {
    return RequestTracers.of(system, settings.group().group(), settings.self().toString());
  }

  private static SnapshotFiles open(ActorSystem<?> system, Path directory) {
    StorageProvider provider =
        StorageProvider.named(
            system.settings().config().getString(SNAPSHOT_STORAGE),
            system.dynamicAccess().classLoader());
    try {
      return open(provider.open(directory));
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  private static SnapshotFiles open(Storage storage) throws IOException {
    try {
      return SnapshotFiles.open(storage);
    } catch (IOException | RuntimeException | Error failed) {
      try {
        storage.close();
      } catch (IOException e) {
        failed.addSuppressed(e);
      }
      throw failed;
    }
  }

  private static Map<NodeId, String> addresses(Configuration members) {
    return members.members().stream().collect(Collectors.toMap(Member::id, Member::address));
  }

  private static Behavior<NodeCommand> behavior(
      RaftNodeSettings settings,
      AddressBook book,
      RequestQueue requestQueue,
      SnapshotFiles files,
      MemberCleanup cleanup,
      FlightRecorder recorder,
      EffectWatch effects,
      SleepPermission sleep,
      NodeObserver observer) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers ->
            recovering(
                context,
                timers,
                settings,
                book,
                requestQueue,
                files,
                cleanup,
                recorder,
                effects,
                sleep,
                observer)));
  }

  private static Recovering recovering(
      ActorContext<NodeCommand> context,
      TimerScheduler<NodeCommand> timers,
      RaftNodeSettings settings,
      AddressBook book,
      RequestQueue requestQueue,
      SnapshotFiles files,
      MemberCleanup cleanup,
      FlightRecorder recorder,
      EffectWatch effects,
      SleepPermission sleep,
      NodeObserver observer) {
    ActorRef<NodeCommand> self = context.getSelf();
    DispatcherSelector blocking = DispatcherSelector.fromConfig(STATE_MACHINE_DISPATCHER);
    TimeAndChance time = TimeAndChance.of(context.getSystem());
    SnapshotBudget budget = Host.of(context.getSystem()).snapshotBudget();
    SnapshotPace pace = new SnapshotPace(budget, time::monotonicNanos);
    int revision = SettingsReader.resultsRevision(context.getSystem().settings().config());
    ResultWriter results = new ResultWriter(files.results(), revision, files.describe());
    Applier applier =
        settings.witness()
            ? StateMachineActor.witness(settings.group())
            : StateMachineActor.applier(settings, files, pace, effects, results.history());
    AtomicInteger unfinished = new AtomicInteger();
    var stateMachine =
        context.spawn(
            StateMachineActor.create(
                applier, pace, unfinished, self, time::monotonicNanos, results::tryToWrite),
            "state-machine",
            blocking);
    var snapshotWriter =
        context.spawn(
            StateMachineActor.snapshotWriter(self, pace),
            "snapshot-writer",
            DispatcherSelector.fromConfig(SNAPSHOT_DISPATCHER));
    var snapshotParts =
        context.spawn(
            SnapshotPartsActor.create(
                files,
                results,
                self,
                budget,
                time::monotonicNanos,
                !settings.witness() && settings.stateMachine() instanceof FileBackedState store
                    ? store
                    : null),
            "snapshot-parts",
            blocking);
    results.history().onChange(() -> snapshotParts.tell(SnapshotPartsActor.WriteResults.INSTANCE));
    failWith(context, stateMachine);
    failWith(context, snapshotWriter);
    failWith(context, snapshotParts);
    JournalSettings journalSettings =
        new JournalSettings(
            new Founded(
                settings.group(), settings.self(), settings.incarnation(), settings.members()),
            settings.mayFound(),
            settings.journalPlugin(),
            settings.snapshotPlugin(),
            new UnloadRule(settings.protocol().retainedLogBytes()),
            settings.followsDeleted());
    PersistentJournal journal =
        PersistentJournal.open(
            Adapter.toClassic(context),
            "journal",
            DISPATCHER,
            journalSettings,
            new JournalListener(self, snapshotParts, settings.protocol().snapshots().kept()));
    failWith(context, Adapter.toTyped(journal.actor()));
    NodeObserver all =
        NodeObservers.of(
            context.getSystem(),
            settings.group(),
            settings.self(),
            Spreading.join(context, settings, cleanup.ended(), observer));
    requestQueue.setFailureListener(all::requestFailed);
    requestQueue.setLatencyListener(all::commandAnswered);
    ActorPorts ports =
        new ActorPorts(
            MemberTimers.create(context, timers, settings),
            new Peers(context.getSystem(), book, actorName(settings.group())),
            journal,
            new StateMachinePort(
                    settings.group().group() + "/" + settings.self(),
                    applier,
                    settings.gate(),
                    stateMachine,
                    unfinished,
                    self,
                    time::monotonicNanos,
                    settings.witness() || StateMachinePort.appliesQuickly(settings.stateMachine()))
                .checking(settings.stateMachine()),
            snapshotWriter,
            snapshotParts,
            files.verdictAtStart(),
            settings.origin(),
            budget,
            pace,
            cleanup.logShare(),
            time,
            new SplittableRandom(time.random().nextLong()),
            SettingsReader.features(context.getSystem().settings().config()),
            sleep,
            self,
            settings::allowedVersion,
            NodeObservers.of(all, book),
            tracer(context.getSystem(), settings),
            cleanup.leadership(),
            recorder);
    NodeIdentity identity =
        new NodeIdentity(
            settings.group(),
            settings.self(),
            settings.incarnation(),
            time.newBootId(),
            settings.members(),
            settings.witness());
    RoleSettings roles = SettingsReader.roles(context.getSystem().settings().config(), settings);
    return new Recovering(new Subsystems(identity, roles, ports));
  }

  /**
   * Fails the member if the child actor stops, so that the member does not appear healthy without
   * it. If the child has reported a more specific failure before it stopped, the member receives
   * that report first.
   */
  private static void failWith(ActorContext<NodeCommand> context, ActorRef<?> helper) {
    context.watchWith(
        helper, new NodeCommand.StorageFailed(new ActorStoppedException(helper.path().name())));
  }

  private static RaftStatus initialStatus(RaftNodeSettings settings) {
    return new RaftStatus(
        settings.group(),
        settings.self(),
        RaftStatus.Role.RECOVERING,
        0,
        null,
        0,
        0,
        0,
        0,
        0,
        0,
        settings.members(),
        "");
  }

  /** Forwards the callbacks of the log storage to the member's actors. */
  private record JournalListener(
      ActorRef<NodeCommand> node, ActorRef<SnapshotPartsActor.Command> snapshotParts, int kept)
      implements Journal.Listener {

    @Override
    public void recovered(RecoveredLog log) {
      node.tell(new NodeCommand.Recovered(log));
    }

    @Override
    public void persisted(long ticket) {
      node.tell(new NodeCommand.Persisted(ticket));
    }

    @Override
    public void compacted(SnapshotDescriptor snapshot) {
      snapshotParts.tell(new SnapshotPartsActor.DeleteBefore(snapshot.index(), kept - 1));
    }

    @Override
    public void read(long firstIndex, List<LogEntry> entries) {
      node.tell(new NodeCommand.LogRead(firstIndex, entries));
    }

    @Override
    public void failed(Throwable cause) {
      node.tell(new NodeCommand.StorageFailed(cause));
    }
  }
}
