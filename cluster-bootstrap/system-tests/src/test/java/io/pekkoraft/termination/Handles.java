package io.pekkoraft.termination;

import static io.pekkoraft.termination.PublicCalls.TEXT;
import static io.pekkoraft.termination.PublicCalls.TIMEOUT;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Codecs;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.api.TypedRaftClient;
import io.pekkoraft.bootstrap.page.StatusPage;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.DistantMember;
import io.pekkoraft.cluster.LivenessCheck;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.ReadinessCheck;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.RaftProjection;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.admin.JournalAdmin;
import io.pekkoraft.lease.RaftLease;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.structures.LeaderLatch;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import java.io.Serializable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.stream.javadsl.Source;

/** The objects of the public API that an application can hold in one process. */
final class Handles {
  private static final Duration TIME_TO_LIVE = Duration.ofMinutes(10);

  private static final ReplicatedValue<String, String> VALUE =
      Replicated.of("value", "", String.class, String::concat);

  record Request() implements Command<String>, Query<String>, Serializable {}

  private static final class State extends Replicated<String> {
    State() {
      super("state");
    }

    @Override
    protected String emptyState() {
      return "";
    }

    @Override
    protected Handlers<String> handlers() {
      return newHandlers()
          .onCommand(Request.class, (state, request) -> Update.of(state, state))
          .onQuery(Request.class, (state, request) -> state);
    }
  }

  private Handles() {}

  /** Starts the groups in a member process. The group {@code unformed} runs on one node only. */
  static void startGroups(ActorSystem<?> system, boolean withUnformed) {
    PekkoRaft raft = PekkoRaft.get(system);
    raft.start(VALUE);
    raft.start(new State());
    raft.start("used", new Structures());
    raft.start("closed", new Structures());
    if (withUnformed) {
      raft.start("unformed", new Structures());
    }
  }

  /** Returns the objects that belong to no single group of structures. */
  static List<Object> ofProcess(ActorSystem<?> system, String other) {
    PekkoRaft raft = PekkoRaft.get(system);
    PersistenceQuery queries = PersistenceQuery.get(system);
    return List.of(
        raft,
        raft.session(),
        VALUE.ref(system, client(system, VALUE.name())),
        new State().ref(system, client(system, "state")),
        DistantMember.at(system, other),
        new ReadinessCheck(system.classicSystem()),
        new LivenessCheck(system.classicSystem()),
        new StatusPage(system, List.of("used")),
        lease(system, "used"),
        RaftJournal.get(system),
        JournalAdmin.get(system).withTimeout(TIMEOUT),
        JournalAdmin.at(system, other).withTimeout(TIMEOUT),
        queries.getReadJournalFor(RaftReadJournal.class, RaftReadJournal.IDENTIFIER),
        queries.<io.pekkoraft.journal.scaladsl.RaftReadJournal>readJournalFor(
            RaftReadJournal.IDENTIFIER),
        RaftProjection.atLeastOnce(
            ProjectionId.of(TEXT, TEXT),
            new NoEnvelopes(),
            () -> Handler.fromFunction(text -> CompletableFuture.completedFuture(Done.done()))));
  }

  static RaftLease lease(ActorSystem<?> system, String name) {
    return new RaftLease(
        LeaseSettings.apply(
            system.settings().config().getConfig("pekko-raft.lease"),
            name,
            system.address().toString()),
        (ExtendedActorSystem) system.classicSystem());
  }

  static RaftClient client(ActorSystem<?> system, String group) {
    return PekkoRaft.get(system)
        .group(group)
        .<RaftClient>map(member -> member)
        .orElseGet(() -> DistantGroup.find(system, group));
  }

  /** Returns the clients and structures of a group. Waits until the group has granted a lock. */
  static List<Object> ofGroup(ActorSystem<?> system, String group) {
    RaftClient client = client(system, group);
    client.whenReady().toCompletableFuture().join();
    RaftStructures structures = RaftStructures.of(system, client, TIME_TO_LIVE);
    Codec<String> text = Codec.text();
    TypedOutcome<RaftHolding> held =
        structures.lock("lock of " + system.address()).acquire().toCompletableFuture().join();
    List<Object> handles =
        new ArrayList<>(
            List.of(
                client,
                client.inEpoch(client.epoch()),
                client.session(TIME_TO_LIVE),
                TypedRaftClient.of(client, new Codecs<>(text, text, text)),
                structures,
                structures.map("map", text),
                structures.map("map", text).step().put(TEXT, TEXT),
                structures.reference("reference", text),
                structures.counter("counter"),
                structures.lock("lock"),
                structures.latch("latch", new NoListener()),
                held.answer()));
    if (client instanceof DistantGroup distant) {
      handles.add(distant.withoutSession());
    }
    return handles;
  }

  private static final class NoListener implements LeaderLatch.Listener {
    @Override
    public void elected(RaftHolding leadership) {}

    @Override
    public void lost() {}
  }

  private static final class NoEnvelopes extends SourceProvider<String, String> {
    @Override
    public CompletionStage<Source<String, NotUsed>> source(
        Supplier<CompletionStage<Optional<String>>> offset) {
      return CompletableFuture.completedFuture(Source.empty());
    }

    @Override
    public String extractOffset(String envelope) {
      return envelope;
    }

    @Override
    public long extractCreationTime(String envelope) {
      return 0;
    }
  }
}
