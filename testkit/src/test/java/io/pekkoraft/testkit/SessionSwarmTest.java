package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the seeds of {@link FaultSwarm} that have clients with sessions. */
@Tag("sweep")
class SessionSwarmTest {
  private static final int RUNS = Integer.getInteger("raft.session.runs", 4);

  @Test
  void a_session_command_takes_effect_once_under_faults() {
    long answered = 0;
    long retried = 0;
    long over = 0;
    for (long run = 1; run <= RUNS; run++) {
      long seed = run * SessionClients.ONE_OF;
      Counters counters = FaultSwarm.run(seed, SwarmCommand.replay(seed)).counters();
      answered += counters.get(Counters.Kind.SESSION_ANSWERED);
      retried += counters.get(Counters.Kind.SESSION_RETRIED);
      over += counters.get(Counters.Kind.SESSION_OVER);
    }
    System.out.printf("sessions: %d answered, %d retried, %d ended%n", answered, retried, over);
    assertThat(answered).isGreaterThan(100L * RUNS);
    assertThat(retried).isGreaterThan(10L * RUNS);
    assertThat(over).isGreaterThan(RUNS);
  }

  @Test
  void timers_fire_once_on_each_member_and_effects_run_under_faults() {
    long due = 0;
    long effects = 0;
    for (long run = 1; run <= RUNS; run++) {
      long seed = run * SessionClients.ONE_OF_WITH_TIMERS;
      Counters counters = FaultSwarm.run(seed, SwarmCommand.replay(seed)).counters();
      due += counters.get(Counters.Kind.TIMER_DUE);
      effects += counters.get(Counters.Kind.EFFECT_BEGUN);
    }
    System.out.printf("timers: %d were due; effects: %d were begun%n", due, effects);
    assertThat(effects).isGreaterThan(10L * RUNS);
    assertThat(due).isGreaterThan(50L * RUNS);
  }
}
