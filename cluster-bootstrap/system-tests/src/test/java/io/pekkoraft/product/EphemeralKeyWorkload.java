package io.pekkoraft.product;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.structures.Layout;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Each process registers an ephemeral key, which is sometimes deleted by an ordinary map request.
 * The holder must be notified whenever its key disappears. Members sometimes change the value of
 * their key, which must still end with their process.
 */
final class EphemeralKeyWorkload implements Workload {
  private static final String KIND = "an ephemeral key";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final String MAP = "services";
  private static final int KEEPS_LIFETIMES = 3;

  private final Run run;
  private final List<Registration> changed = new ArrayList<>();

  EphemeralKeyWorkload(Run run) {
    this.run = run;
  }

  @Override
  public void start(AppProcess process) {
    process.expect(Group.STRUCTURES, KIND);
    new Registration(process).begin();
  }

  @Override
  public List<String> missing(long since) {
    return changed.stream()
        .filter(one -> !one.process.isAlive() && isOnAllMembers(one.key))
        .map(one -> "the changed key " + one.key + " outlives its process")
        .toList();
  }

  private boolean isOnAllMembers(String key) {
    byte[] query = Layout.query(HeldAtShutdown.key(MAP, key));
    return run.deployment.members().stream()
        .filter(Node::hasState)
        .flatMap(
            node -> Layout.answer(node.process().structuresState.query(query)).items().stream())
        .allMatch(item -> item.value() != null);
  }

  private final class Registration {
    private final AppProcess process;
    private final RaftMap<String> map;
    private final String key;
    private boolean isNotified;

    Registration(AppProcess process) {
      this.process = process;
      this.map = process.structures().map(MAP, Codec.text());
      this.key = process.node + "/" + run.now();
    }

    void begin() {
      process.request(
          KIND,
          TIMEOUT,
          map.register(key, "here", TIMEOUT),
          outcome -> {
            if (outcome instanceof TypedOutcome.Answered<RaftHolding> registered) {
              process.then(registered.answer().lost(), lost -> onLost());
              process.held.add(registered.answer(), HeldAtShutdown.key(MAP, key));
              changeValue();
              poll();
            } else {
              registerAgain();
            }
          });
    }

    private void changeValue() {
      if (process.node.kind != Node.Kind.CLIENT
          && run.chance(0.5)
          && process.status(Group.STRUCTURES).version() >= KEEPS_LIFETIMES) {
        changed.add(this);
        var update = map.update(key, value -> value == null ? null : "busy", TIMEOUT);
        process.request("a change of a value", TIMEOUT, update, outcome -> {});
      }
    }

    private void onLost() {
      isNotified = true;
      run.story.reached(Situation.HOLDING_LOST);
      registerAgain();
    }

    private void registerAgain() {
      process.after(200, () -> new Registration(process).begin());
    }

    private void poll() {
      if (isNotified) {
        return;
      }
      if (run.chance(0.03)) {
        process.request("a removal", TIMEOUT, map.remove(key, TIMEOUT), outcome -> {});
      }
      long began = run.now();
      process.request(KIND, TIMEOUT, map.get(key, TIMEOUT), outcome -> seen(outcome, began));
    }

    private void seen(TypedOutcome<RaftEntry<String>> outcome, long began) {
      if (outcome instanceof TypedOutcome.Answered<RaftEntry<String>> read) {
        if (read.answer().value() == null) {
          process.after(
              AppProcess.TIME_TO_LIVE.toMillis(),
              () -> process.after(1_000, this::requireNotified));
          return;
        }
        process.served(KIND, began);
      }
      process.after(500, this::poll);
    }

    private void requireNotified() {
      run.require(
          isNotified,
          Invariant.HOLDER_LEARNS,
          () -> "the key " + key + " is gone, but its holder was not notified");
    }
  }
}
