package io.pekkoraft.bench;

import static io.pekkoraft.bench.EmbeddedSystems.join;
import static io.pekkoraft.bench.EmbeddedSystems.leaderOf;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.Update;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.JSerializer;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;

/** Measures the timers and watches of a replicated state, with three members in this process. */
final class TimersAndWatches implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration SHORT = Duration.ofMillis(30);
  private static final int OUTSTANDING = 256;

  static final String SERIALIZER =
      """
      pekko.actor.serializers.compact = "%s"
      pekko.actor.serialization-bindings { "%s" = compact }
      """
          .formatted(Compact.class.getName(), Stored.class.getName());

  sealed interface Stored {}

  record Add() implements Command<Done>, Stored {}

  record AddAfter(Duration time) implements Command<Done>, Stored {}

  record AddAt(int name, Instant time) implements Command<Done>, Stored {}

  record Count(int asker) implements Query<Long>, Stored {}

  public static final class Compact extends JSerializer {
    @Override
    public int identifier() {
      return 7060;
    }

    @Override
    public boolean includeManifest() {
      return false;
    }

    @Override
    public byte[] toBinary(Object value) {
      ByteBuffer bytes = ByteBuffer.allocate(2 * Integer.BYTES + Long.BYTES);
      return (switch ((Stored) value) {
            case Add _ -> bytes.putInt(0);
            case AddAfter(Duration time) -> bytes.putInt(1).putLong(time.toNanos());
            case AddAt(int name, Instant time) ->
                bytes.putInt(2).putInt(name).putLong(time.toEpochMilli());
            case Count(int asker) -> bytes.putInt(3).putInt(asker);
          })
          .array();
    }

    @Override
    public Object fromBinaryJava(byte[] value, Class<?> manifest) {
      ByteBuffer bytes = ByteBuffer.wrap(value);
      return switch (bytes.getInt()) {
        case 0 -> new Add();
        case 1 -> new AddAfter(Duration.ofNanos(bytes.getLong()));
        case 2 -> new AddAt(bytes.getInt(), Instant.ofEpochMilli(bytes.getLong()));
        default -> new Count(bytes.getInt());
      };
    }
  }

  static final class Counting extends Replicated<Long> {
    Counting() {
      super("typed");
    }

    @Override
    protected Long emptyState() {
      return 0L;
    }

    @Override
    protected Handlers<Long> handlers() {
      return newHandlers()
          .onCommand(Add.class, (count, add) -> Update.done(count + 1))
          .onCommand(
              AddAfter.class,
              (count, add, context) -> {
                context.startTimer("", add.time(), new Add());
                return Update.none();
              })
          .onCommand(
              AddAt.class,
              (count, add, context) -> {
                context.startTimerAt("timer " + add.name(), add.time(), new Add());
                return Update.none();
              })
          .onQuery(Count.class, (count, query) -> count);
    }
  }

  /** Each command starts a short timer. */
  private record OnBytes(Semaphore fired) implements StateMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      throw new UnsupportedOperationException();
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      context.startTimer("", SHORT);
      return command;
    }

    @Override
    public boolean usesTime() {
      return true;
    }

    @Override
    public void timer(CommandContext context, String name) {
      fired.release();
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
  }

  private final PrintStream out;
  private final EmbeddedSystems embedded;
  private final List<ActorSystem<Void>> systems;
  private final List<ReplicatedRef<Long>> typed = new ArrayList<>();
  private final List<RaftGroup> onBytes = new ArrayList<>();
  private final List<Semaphore> fired = new ArrayList<>();

  TimersAndWatches(Path directory, PrintStream out) throws IOException {
    this.out = out;
    embedded = new EmbeddedSystems(directory, SERIALIZER);
    systems = embedded.members();
    for (ActorSystem<Void> system : systems) {
      PekkoRaft raft = PekkoRaft.get(system);
      fired.add(new Semaphore(0));
      typed.add(raft.start(new Counting()).withTimeout(LIMIT));
      onBytes.add(raft.start("bytes", new OnBytes(fired.getLast())));
    }
  }

  void run(int timers) {
    int leader = leaderOf(typed.getFirst().member());
    ReplicatedRef<Long> ref = typed.get(leader);
    startTimers(ref, timers / 2, Instant.EPOCH); // warms up
    lateness(ref);
    hearing(ref, systems.get(leader));
    // The first of each three warms up.
    for (int count : List.of(timers / 100, timers / 100, timers / 10)) {
      manyWatchers(ref, systems.get(leader), count);
    }
    for (int count : List.of(timers / 10, timers / 10, timers)) {
      manyTimers(ref, count);
    }
  }

  private void lateness(ReplicatedRef<Long> ref) {
    int leader = leaderOf(onBytes.getFirst());
    double ofBytes =
        medianMillis(
            61,
            () -> {
              long begun = System.nanoTime();
              join(onBytes.get(leader).propose(new byte[1], LIMIT));
              fired.get(leader).acquireUninterruptibly();
              return System.nanoTime() - begun;
            });
    double ofTyped =
        medianMillis(
            61,
            () -> {
              long before = join(ref.state());
              CompletionStage<Long> changed =
                  ref.await(new Count(0), count -> count > before, LIMIT);
              long begun = System.nanoTime();
              join(ref.ask(new AddAfter(SHORT)));
              join(changed);
              return System.nanoTime() - begun;
            });
    out.printf(
        "A timer of %d ms has fired after %.1f ms, and one on bytes after %.1f ms%n",
        SHORT.toMillis(), ofTyped, ofBytes);
  }

  private void hearing(ReplicatedRef<Long> ref, ActorSystem<?> system) {
    Semaphore heard = new Semaphore(0);
    SharedKillSwitch end = watch(ref, system, 1, heard);
    LongSupplier watched = () -> nanosUntilHeard(ref, heard, 1);
    var unused = medianMillis(10_000, watched);
    double ofWatcher = medianMillis(2_001, watched);
    end.shutdown();
    double ofWrite =
        medianMillis(
            2_001,
            () -> {
              long begun = System.nanoTime();
              join(ref.ask(new Add()));
              return System.nanoTime() - begun;
            });
    out.printf(
        "A watcher at the leader hears of a write after %.2f ms, and a write alone takes %.2f ms%n",
        ofWatcher, ofWrite);
  }

  private void manyTimers(ReplicatedRef<Long> ref, int count) {
    long before = join(ref.state());
    long heap = heapBytes();
    Instant due = Instant.ofEpochMilli(System.currentTimeMillis() + 3_000 + count / 10);
    long begun = System.nanoTime();
    startTimers(ref, count, due);
    double startMicros = (System.nanoTime() - begun) / 1e3;
    long bytes = heapBytes() - heap;
    join(ref.await(new Count(0), fired -> fired >= before + count, LIMIT));
    out.printf(
        "%,d timers: %.0f µs to start each, %.1f µs to fire each, %d bytes each for a member with"
            + " its log%n",
        count,
        startMicros / count,
        due.until(Instant.now()).toNanos() / 1e3 / count,
        bytes / systems.size() / count);
  }

  private static void startTimers(ReplicatedRef<Long> ref, int count, Instant due) {
    Semaphore places = new Semaphore(OUTSTANDING);
    List<CompletableFuture<Done>> replies = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      places.acquireUninterruptibly();
      replies.add(
          ref.ask(new AddAt(i, due))
              .whenComplete((done, failure) -> places.release())
              .toCompletableFuture());
    }
    replies.forEach(EmbeddedSystems::join);
  }

  private void manyWatchers(ReplicatedRef<Long> ref, ActorSystem<?> system, int count) {
    Semaphore heard = new Semaphore(0);
    // A first batch pays for the threads and the tables that all watchers share.
    Semaphore ofFirst = new Semaphore(0);
    SharedKillSwitch first = watch(ref, system, count, ofFirst);
    long heap = heapBytes();
    SharedKillSwitch end = watch(ref, system, count, heard);
    long bytes = heapBytes() - heap;
    first.shutdown();
    double millis = medianMillis(21, () -> nanosUntilHeard(ref, heard, count));
    end.shutdown();
    out.printf(
        "%,d watchers: %.1f µs for each to hear of a write, %d bytes each with its stream%n",
        count, millis * 1000 / count, bytes / count);
  }

  /** Starts the streams, and waits for their first answers. */
  private static SharedKillSwitch watch(
      ReplicatedRef<Long> ref, ActorSystem<?> system, int count, Semaphore heard) {
    SharedKillSwitch end = KillSwitches.shared("watchers");
    for (int i = 0; i < count; i++) {
      var unused =
          ref.watch(new Count(i)).via(end.flow()).runForeach(answer -> heard.release(), system);
    }
    heard.acquireUninterruptibly(count);
    return end;
  }

  private static long nanosUntilHeard(ReplicatedRef<Long> ref, Semaphore heard, int watchers) {
    long begun = System.nanoTime();
    CompletionStage<Done> written = ref.ask(new Add());
    heard.acquireUninterruptibly(watchers);
    long nanos = System.nanoTime() - begun;
    join(written);
    return nanos;
  }

  private static double medianMillis(int turns, LongSupplier nanos) {
    return LongStream.generate(nanos).limit(turns).sorted().toArray()[turns / 2] / 1e6;
  }

  private static long heapBytes() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  @Override
  public void close() {
    embedded.close();
  }
}
