package io.pekkoraft.product;

import io.pekkoraft.structures.LeaderLatch;
import io.pekkoraft.structures.RaftHolding;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** All processes compete for a leader latch. A process whose listener throws must release it. */
final class LatchWorkload implements Workload {
  private static final String NAME = "the latch";

  private final Run run;
  private final Holders holders;
  private long electedNanos = -1;

  LatchWorkload(Run run) {
    this.run = run;
    this.holders = new Holders(run, NAME, HeldAtShutdown.lock(NAME), 1);
  }

  @Override
  public void start(AppProcess process) {
    Candidate candidate = new Candidate(process);
    candidate.latch = process.structures().latch(NAME, candidate);
  }

  @Override
  public List<String> missing(long since) {
    return electedNanos < since ? List.of("a leader of " + NAME) : List.of();
  }

  private final class Candidate implements LeaderLatch.Listener {
    private final AppProcess process;
    private @Nullable LeaderLatch latch;

    Candidate(AppProcess process) {
      this.process = process;
    }

    @Override
    public void elected(RaftHolding leadership) {
      run.maybeThrow();
      electedNanos = run.now();
      holders.granted(process, leadership);
      process.after(run.random.nextInt(200, 2_000), () -> resign(leadership));
    }

    private void resign(RaftHolding leadership) {
      if (latch != null && leadership.isHeld()) {
        holders.released(leadership);
        latch.close();
        start(process);
      }
    }

    @Override
    public void lost() {
      run.maybeThrow();
    }
  }
}
