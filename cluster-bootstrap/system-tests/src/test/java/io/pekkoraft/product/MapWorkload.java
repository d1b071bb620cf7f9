package io.pekkoraft.product;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftMap;
import java.time.Duration;

/** Writes keys with a time to live, and polls each one to check that it does not expire early. */
record MapWorkload(Run run) implements Workload {
  private static final String KIND = "a key that expires";
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(1);

  @Override
  public void start(AppProcess process) {
    process.expect(Group.STRUCTURES, KIND);
    process.every(700, () -> new Key(process).put());
  }

  private final class Key {
    private final AppProcess process;
    private final RaftMap<String> map;
    private final String name;
    private final Era era = run.history.era();
    private final long began = run.now();

    Key(AppProcess process) {
      this.process = process;
      this.map = process.structures().map("expiring", Codec.text());
      this.name = process.node + "/" + began;
    }

    void put() {
      process.request(
          KIND,
          TIMEOUT,
          map.step().ifAbsent(name).put(name, name, TIME_TO_LIVE).commit(TIMEOUT),
          outcome -> {
            if (outcome instanceof TypedOutcome.Answered<Boolean> done) {
              run.require(done.answer(), Invariant.AT_MOST_ONCE, () -> name + " was there already");
              read();
            }
          });
    }

    private void read() {
      process.request(KIND, TIMEOUT, map.get(name, TIMEOUT), this::check);
    }

    private void check(TypedOutcome<RaftEntry<String>> outcome) {
      if (era != run.history.era() || !(outcome instanceof TypedOutcome.Answered)) {
        return;
      }
      if (outcome.answer().value() != null) {
        process.after(400, this::read);
        return;
      }
      Duration passed = Duration.ofNanos(run.now() - began);
      run.require(
          passed.toNanos() >= TIME_TO_LIVE.toNanos() * 9 / 10,
          Invariant.NOT_EARLY,
          () -> "the key " + name + " is gone after " + passed);
      run.story.reached(Situation.KEY_EXPIRED);
      process.served(KIND, began);
    }
  }
}
