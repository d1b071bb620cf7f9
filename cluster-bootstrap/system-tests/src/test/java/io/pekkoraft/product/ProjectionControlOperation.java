package io.pekkoraft.product;

import io.pekkoraft.journal.RaftProjection;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.admin.JournalAdmin;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.EventEnvelope;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.Handler;
import org.jspecify.annotations.Nullable;

/**
 * Pauses, resumes and resets a projection, and skips an event on which its handler fails. The
 * handler is slow on another event. Some of the requests are made during faults.
 */
final class ProjectionControlOperation implements Operation {
  private static final String ID = "Order|1";
  private static final String NAME = "orders";
  private static final String KEY = "all";
  private static final long SLOW = 2;
  private static final long FAILING = 4;
  private static final long LAST = 6;

  @Override
  public String name() {
    return "control of a projection";
  }

  @Override
  public void perform(Run run) {
    run.operator.begin();
    run.operator.store(ID, LongStream.rangeClosed(1, LAST).boxed().toList());
    new Controlled(run).play();
  }

  /** The projection, which runs on one node, and its read model. */
  private static final class Controlled implements Workload {
    private final Run run;
    private final Node home;
    private long highestHandled;
    private boolean isPaused;
    private boolean isRepaired;
    private boolean maySkip;
    private @Nullable AppProcess busy;

    Controlled(Run run) {
      this.run = run;
      this.home = run.any(run.deployment.users());
    }

    void play() {
      run.workloads.add(this);
      home.machine.run(() -> start(home.process()));
      run.elapse(run.random.nextInt(1_000));
      pause();
      resume();
      awaitHandled(FAILING - 1);
      skip();
      awaitHandled(LAST);

      pause();
      highestHandled = 0;
      isRepaired = true;
      maySkip = false;
      control("a reset", admin -> admin.reset(NAME, KEY, Offset.noOffset()));
      resume();
      awaitHandled(LAST);
    }

    private void control(String what, Function<JournalAdmin, CompletionStage<Done>> request) {
      run.operator.ask(what, run.chance(0.3), JournalOperator.TIMEOUT, request);
    }

    private void pause() {
      if (isBusy()) {
        run.story.reached(Situation.PAUSED_BUSY_HANDLER);
      }
      control("a pause", admin -> admin.pause(NAME, KEY).thenApply(this::paused));
      run.elapse(300);
    }

    private Done paused(Done done) {
      isPaused = true;
      run.require(!isBusy(), Invariant.PAUSE_HOLDS, () -> "the handler is still working");
      return done;
    }

    private boolean isBusy() {
      return busy != null && busy.isAlive();
    }

    private void resume() {
      isPaused = false;
      control("a resumption", admin -> admin.resume(NAME, KEY));
    }

    /** Like {@code raft journal skip}, each attempt first looks up the failing event. */
    private void skip() {
      maySkip = true;
      for (int look = 0; look < 20 && highestHandled < FAILING; look++) {
        run.operator.ask(
            "a skip",
            look == 0 && run.chance(0.5),
            JournalOperator.TIMEOUT,
            Controlled::skipIfStuck);
        run.elapse(500);
      }
    }

    private static CompletionStage<Done> skipIfStuck(JournalAdmin admin) {
      JournalAdmin ofStep = admin.withTimeout(JournalOperator.TIMEOUT.dividedBy(2));
      return ofStep
          .projections()
          .thenCompose(all ->
              all.stream()
                  .filter(one -> one.name().equals(NAME))
                  .flatMap(one -> one.failingEvent().stream())
                  .findFirst()
                  .map(event -> ofStep.skip(NAME, KEY, event.offset()))
                  .orElse(CompletableFuture.completedFuture(Done.done())));
    }

    private void awaitHandled(long event) {
      if (!run.await(25_000, () -> highestHandled >= event)) {
        run.fail(
            Invariant.SERVICE_RETURNS, "the projection at " + home + " stays at " + highestHandled);
      }
    }

    @Override
    public void start(AppProcess process) {
      if (process.node != home) {
        return;
      }
      var projection =
          RaftProjection.atLeastOnce(
                  ProjectionId.of(NAME, KEY),
                  EventSourcedProvider.<Long>eventsByTag(
                      process.system, RaftReadJournal.IDENTIFIER, ID),
                  () ->
                      Handler.<EventEnvelope<Long>>fromFunction(
                          next -> handle(process, next.event())))
              .withRestartBackoff(Duration.ofMillis(200), Duration.ofSeconds(2), 0.2);
      process.system.systemActorOf(projection.behavior(), NAME, Props.empty());
    }

    private CompletionStage<Done> handle(AppProcess process, long event) {
      run.require(!isPaused, Invariant.PAUSE_HOLDS, () -> "the handler gets event " + event);
      long next = maySkip && highestHandled + 1 == FAILING ? FAILING + 1 : highestHandled + 1;
      run.require(
          event <= next,
          Invariant.PROJECTION_SKIPS_NOTHING,
          () -> "the handler gets event " + event + " before " + next);
      if (event == FAILING && !isRepaired) {
        return CompletableFuture.failedFuture(new IOException("a planned failure of the handler"));
      }
      CompletableFuture<Done> done = new CompletableFuture<>();
      busy = process;
      process.after(
          event == SLOW && !isRepaired ? run.random.nextInt(8_000) : 10,
          () -> {
            busy = null;
            highestHandled = Math.max(highestHandled, event);
            done.complete(Done.done());
          });
      return done;
    }
  }
}
