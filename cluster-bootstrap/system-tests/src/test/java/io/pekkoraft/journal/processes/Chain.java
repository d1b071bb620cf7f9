package io.pekkoraft.journal.processes;

import io.pekkoraft.failover.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.DeleteEventsCompleted;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.SnapshotCompleted;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.apache.pekko.persistence.typed.javadsl.SnapshotCountRetentionCriteria;

/**
 * An entity that writes a few times and then stops. Each event has a unique name, and names its
 * predecessor. The state is the name of the last event, so it stands for the whole history.
 */
final class Chain extends EventSourcedBehavior<Chain.Write, String, String> {
  static final String TYPE = "Chain";
  static final String TAG = "chains";
  static final String EMPTY = "empty";

  /** The state after an event that does not follow its predecessor. */
  static final String BROKEN = "broken";

  static final List<String> IDS =
      IntStream.range(0, 12).mapToObj(n -> (n % 2 == 0 ? "keeping-" : "deleting-") + n).toList();

  private static final Duration PAUSE = Duration.ofMillis(40);
  private static final String PADDING = "x".repeat(200);

  record Write(int remaining) {}

  private final long startedNanos = System.nanoTime();
  private final ActorContext<Write> context;
  private final String id;
  private final int writes;

  private Chain(ActorContext<Write> context, String id, int writes) {
    super(PersistenceId.of(TYPE, id));
    this.context = context;
    this.id = id;
    this.writes = writes;
  }

  static Behavior<Write> create(String id, int writes) {
    return Behaviors.setup(context -> new Chain(context, id, writes));
  }

  static boolean deletesEvents(String id) {
    return id.startsWith("deleting-");
  }

  static String nameOf(String event) {
    return event.split(" ", 3)[1];
  }

  @Override
  public String emptyState() {
    return EMPTY;
  }

  @Override
  public CommandHandler<Write, String, String> commandHandler() {
    return (last, write) ->
        write.remaining() == 0 ? Effect().stop() : write(last, write.remaining());
  }

  /** Persists one to three events atomically. */
  private Effect<String, String> write(String last, int remaining) {
    List<String> events = new ArrayList<>();
    String previous = last;
    for (int i = 0; i <= remaining % 3; i++) {
      String name = Long.toHexString(UUID.randomUUID().getLeastSignificantBits());
      events.add(previous + " " + name + " " + PADDING);
      previous = name;
    }
    long first = lastSequenceNumber(context) + 1;
    return Effect()
        .persist(events)
        .thenRun(() -> {
          for (int i = 0; i < events.size(); i++) {
            Report.say("confirmed", id, first + i, nameOf(events.get(i)), System.nanoTime());
          }
          context.scheduleOnce(PAUSE, context.getSelf(), new Write(remaining - 1));
        });
  }

  @Override
  public EventHandler<String, String> eventHandler() {
    return (last, event) -> event.startsWith(last + " ") ? nameOf(event) : BROKEN;
  }

  @Override
  public Set<String> tagsFor(String event) {
    return Set.of(TAG);
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    SnapshotCountRetentionCriteria snapshots = RetentionCriteria.snapshotEvery(25, 2);
    return deletesEvents(id) ? snapshots.withDeleteEventsOnSnapshot() : snapshots;
  }

  @Override
  public SignalHandler<String> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), this::onRecovered)
        .onSignal(SnapshotCompleted.class, (last, signal) -> Report.say("snapshot"))
        .onSignal(DeleteEventsCompleted.class, (last, signal) -> Report.say("deletion"))
        .build();
  }

  private void onRecovered(String last) {
    Report.say("recovered", id, lastSequenceNumber(context), last, System.nanoTime(), startedNanos);
    context.getSelf().tell(new Write(writes));
  }
}
