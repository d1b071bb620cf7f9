package io.pekkoraft.product;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.structures.RaftMap;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Calls {@code putIfAbsent}, {@code put}, {@code update} (to null) and {@code putExpiring} on a new
 * key, one after another, and checks each reply.
 */
record MapCallsWorkload(Run run) implements Workload {
  private static final String KIND = "the calls of a map";
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  @Override
  public void start(AppProcess process) {
    process.expect(Group.STRUCTURES, KIND);
    process.every(900, () -> new Key(process).create());
  }

  private final class Key {
    private final AppProcess process;
    private final RaftMap<String> map;
    private final String name;
    private final Era era = run.history.era();
    private final long began = run.now();

    Key(AppProcess process) {
      this.process = process;
      this.map = process.structures().map("calls", Codec.text()).withTimeout(TIMEOUT);
      this.name = process.node + "/" + began;
    }

    void create() {
      expect(map.putIfAbsent(name, "first"), isPut -> isPut, this::createAgain);
    }

    private void createAgain() {
      expect(map.putIfAbsent(name, "second"), isPut -> !isPut, this::replace);
    }

    private void replace() {
      expect(map.put(name, "third"), entry -> entry.revision() > 0, this::remove);
    }

    private void remove() {
      expect(
          map.update(name, before -> Objects.equals(before, "third") ? null : "found " + before),
          entry -> entry.value() == null,
          this::read);
    }

    private void read() {
      expect(map.get(name), entry -> entry.value() == null, this::putExpiring);
    }

    private void putExpiring() {
      expect(
          map.putExpiring(name, "last", Duration.ofSeconds(1)),
          entry -> Objects.equals(entry.value(), "last"),
          () -> process.served(KIND, began));
    }

    /**
     * Checks the reply and runs the next step, unless the request failed or the group was replaced.
     */
    private <T> void expect(
        CompletionStage<TypedOutcome<T>> asked, Predicate<T> isTrue, Runnable next) {
      process.request(
          KIND,
          TIMEOUT,
          asked,
          outcome -> {
            if (era == run.history.era() && outcome.isAnswered()) {
              run.require(
                  isTrue.test(outcome.answer()),
                  Invariant.TRUE_ANSWERS,
                  () -> "the key " + name + " got " + outcome);
              next.run();
            }
          });
    }
  }
}
