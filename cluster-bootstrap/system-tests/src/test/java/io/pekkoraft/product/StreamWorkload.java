package io.pekkoraft.product;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.GroupEvent;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.structures.MapUpdate;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.WatchException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.RestartSettings;
import org.apache.pekko.stream.javadsl.RestartSource;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * Each process adds to a counter, and follows it with a stream that is restarted when it fails. The
 * stream has to deliver every value. Members also check the order of their group's events.
 */
record StreamWorkload(Run run) implements Workload {
  private static final String KIND = "an update of a stream";
  private static final String COUNTER = "streamed";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration BACKOFF = Duration.ofMillis(200);

  @Override
  public void start(AppProcess process) {
    process.expect(Group.STRUCTURES, KIND);
    Copy copy = new Copy(process);
    RaftMap<String> counters = process.structures().map("counters", Codec.text());
    RestartSettings restarts =
        RestartSettings.create(BACKOFF, BACKOFF, 0).withRestartOn(copy::restartsAfter);
    RestartSource.onFailuresWithBackoff(restarts, () -> counters.watch(COUNTER))
        .to(Sink.foreachAsync(1, copy::handle))
        .run(process.system);
    process.every(400, copy::add);
    if (process.node.kind != Node.Kind.CLIENT) {
      process
          .member(Group.STRUCTURES)
          .events()
          .to(Sink.foreach(new Leadership(process)::check))
          .run(process.system);
    }
  }

  private final class Copy {
    private final AppProcess process;
    private long value;
    private long epoch;

    /** The result of one of this process's increments, which the stream must reach. */
    private long target = Long.MAX_VALUE;

    private long targetBegan = -1;

    Copy(AppProcess process) {
      this.process = process;
    }

    void add() {
      long began = run.now();
      process.request(
          "an addition",
          TIMEOUT,
          process.structures().counter(COUNTER).add(1, TIMEOUT),
          outcome -> {
            if (outcome instanceof TypedOutcome.Answered<Long> sum
                && targetBegan < run.service.checkBegan()) {
              target = sum.answer();
              targetBegan = began;
            }
          });
    }

    CompletionStage<Void> handle(MapUpdate<String> update) {
      if (update.isFirst()) {
        epoch = update.epoch();
        value = 0;
      }
      for (RaftEntry<String> entry : update.entries()) {
        long next = Long.parseLong(Objects.requireNonNull(entry.value()));
        run.require(
            update.isFirst() || (next == value + 1 && update.epoch() == epoch),
            Invariant.WATCH_IS_COMPLETE,
            () -> "the stream at " + process.node + " has " + entry + " after " + value);
        value = next;
      }
      if (value >= target) {
        process.served(KIND, targetBegan);
      }
      CompletableFuture<Void> handled = new CompletableFuture<>();
      process.after(run.chance(0.05) ? 500 : 0, () -> handled.complete(null));
      return handled;
    }

    boolean restartsAfter(Throwable failure) {
      run.require(
          !process.isAlive() || (failure instanceof WatchException && run.service.isDisturbed()),
          Invariant.WATCH_IS_COMPLETE,
          () -> "the stream at " + process.node + " has failed: " + failure);
      return true;
    }
  }

  private final class Leadership {
    private final AppProcess process;
    private boolean leads;

    Leadership(AppProcess process) {
      this.process = process;
    }

    void check(GroupEvent event) {
      boolean isGranted = event instanceof GroupEvent.LeadershipGranted;
      if (isGranted || event instanceof GroupEvent.LeadershipRevoked) {
        run.require(
            isGranted != leads,
            Invariant.TRUE_ANSWERS,
            () -> "the events at " + process.node + " have " + event + " out of order");
        leads = isGranted;
      }
    }
  }
}
