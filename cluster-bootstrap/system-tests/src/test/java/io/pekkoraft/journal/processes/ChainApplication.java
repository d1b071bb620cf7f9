package io.pekkoraft.journal.processes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.failover.Report;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.log.Configuration;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.stream.javadsl.Source;

/**
 * The program of a {@link JournalNode}. It runs {@link Chain}s with random ids, without
 * coordinating with the other nodes, so an id often has two writers. It also reads the new events
 * with a live query.
 *
 * <p>A line on standard input starts the final check, called the audit. From then on, entities
 * recover but no longer write, and a second query reads the journal from its beginning. The program
 * ends when its standard input is closed.
 */
final class ChainApplication {
  static final String RESUMED_QUERY = "resumed";
  static final String AUDIT_QUERY = "audit";

  private static final int ENTITIES_AT_ONCE = 2;
  private static final int EVENTS_PER_QUERY = 200;
  private static final Duration STATUS_INTERVAL = Duration.ofMillis(100);

  private record Delivery(Offset offset, String persistenceId, long number, String event) {}

  private final ActorSystem<?> system;
  private final Random random;
  private volatile boolean auditing;

  private ChainApplication(ActorSystem<?> system, Random random) {
    this.system = system;
    this.random = random;
  }

  /** The arguments are the configuration, a seed, and the offset after which the query resumes. */
  public static void main(String[] arguments) {
    try {
      Config config = ConfigFactory.load(ConfigFactory.parseString(arguments[0]));
      ActorSystem<?> system = ActorSystem.create(Behaviors.empty(), "chains", config);
      new ChainApplication(system, new Random(Long.parseLong(arguments[1])))
          .run(Long.parseLong(arguments[2]));
    } catch (IOException | RuntimeException failure) {
      Report.say("failed", failure);
    }
    Runtime.getRuntime().halt(0);
  }

  private void run(long offset) throws IOException {
    reportStatusRegularly(RaftJournal.get(system).members());
    for (int i = 0; i < ENTITIES_AT_ONCE; i++) {
      system.systemActorOf(oneEntityAfterAnother(), "entities-" + i, Props.empty());
    }
    follow(RESUMED_QUERY, offset == 0 ? Offset.noOffset() : Offset.sequence(offset));
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    while (input.readLine() != null) {
      auditing = true;
      follow(AUDIT_QUERY, Offset.noOffset());
    }
  }

  private Behavior<Void> oneEntityAfterAnother() {
    return Behaviors.setup(context -> {
      String id = Chain.IDS.get(random.nextInt(Chain.IDS.size()));
      context.watch(context.spawnAnonymous(Chain.create(id, auditing ? 0 : random.nextInt(40))));
      return Behaviors.receive(Void.class).onSignal(Terminated.class, this::onStopped).build();
    });
  }

  private Behavior<Void> onStopped(Terminated entity) {
    if (entity instanceof ChildFailed) {
      Report.say("entity-failure");
    }
    return oneEntityAfterAnother();
  }

  /** Reads some events, and then starts another query from the last offset. */
  private void follow(String query, Offset offset) {
    eventsAfter(offset)
        .take(EVENTS_PER_QUERY)
        .runFold(offset, (previous, next) -> report(query, next), system)
        .thenAccept(last -> follow(query, last))
        .exceptionally(failure -> {
          Report.say("failed", failure);
          return null;
        });
  }

  /** Both kinds of query deliver the same events with the same offsets. */
  private Source<Delivery, NotUsed> eventsAfter(Offset offset) {
    RaftReadJournal journal = RaftReadJournal.get(system);
    return random.nextBoolean()
        ? journal
            .eventsByTag(Chain.TAG, offset)
            .map(e ->
                new Delivery(e.offset(), e.persistenceId(), e.sequenceNr(), (String) e.event()))
        : journal
            .<String>eventsBySlices(Chain.TYPE, 0, 1023, offset)
            .map(e -> new Delivery(e.offset(), e.persistenceId(), e.sequenceNr(), e.event()));
  }

  private static Offset report(String query, Delivery delivery) {
    String id = PersistenceId.extractEntityId(delivery.persistenceId());
    String name = Chain.nameOf(delivery.event());
    long offset = ((Sequence) delivery.offset()).value();
    Report.say("delivered", id, delivery.number(), name, System.nanoTime(), query, offset);
    return delivery.offset();
  }

  private void reportStatusRegularly(List<RaftMember> members) {
    if (members.isEmpty()) {
      return;
    }
    Runnable ask =
        () -> {
          var asked =
              members.stream().map(member -> member.status().toCompletableFuture()).toList();
          var unused =
              CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                  .thenRun(() ->
                      reportStatus(members, asked.stream().map(CompletableFuture::join).toList()));
        };
    system
        .scheduler()
        .scheduleWithFixedDelay(STATUS_INTERVAL, STATUS_INTERVAL, ask, system.executionContext());
  }

  /**
   * Reports this node's status. The role and the reason are those of the first partition, and the
   * other values combine all partitions.
   */
  private static void reportStatus(List<RaftMember> own, List<RaftStatus> statuses) {
    boolean votes = true;
    long incarnations = 0;
    long snapshotIndex = 0;
    for (int i = 0; i < own.size(); i++) {
      RaftStatus status = statuses.get(i);
      Configuration members = status.configuration();
      long incarnation = own.get(i).identity().incarnation();
      votes &=
          members.has(status.node(), incarnation)
              && members.isVoter(status.node())
              && !members.isJoint();
      incarnations += incarnation;
      snapshotIndex = Math.max(snapshotIndex, status.snapshotIndex());
    }
    RaftStatus first = statuses.get(0);
    Report.say("status", first.role(), votes, incarnations, snapshotIndex, first.reason());
  }
}
