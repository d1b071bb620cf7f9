package io.pekkoraft.machine;

import io.pekkoraft.api.Effect;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.InternalRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Carries out effects while this member leads. It retries each effect until it has succeeded once,
 * and then proposes an entry that records this, until the log has it. It makes progress only when
 * the leader calls it. Used only by the thread that runs the state machine.
 */
public final class EffectRunner {
  static final int MOST_AT_ONCE = 64;

  /** After each failure it waits for twice as many words of the leader. */
  private static final int MOST_DOUBLINGS = 7;

  private enum Phase {
    UNDER_WAY,
    FAILED,
    DONE
  }

  private static final class Attempt {
    volatile Phase phase = Phase.UNDER_WAY;
    int failures;
    int pause;
    @Nullable InternalRequest told;
  }

  private Map<String, Attempt> attempts = new HashMap<>();

  /**
   * @param machine begins to carry one out
   * @return what is to be appended, of those that are done
   */
  public List<ClientRequest> goOn(
      Collection<Effect> waiting, Function<Effect, CompletionStage<?>> machine) {
    Map<String, Attempt> present = new HashMap<>();
    List<ClientRequest> done = new ArrayList<>();
    for (Effect effect : waiting) {
      if (present.size() >= MOST_AT_ONCE) {
        break;
      }
      Attempt attempt = attempts.get(effect.id());
      if (attempt == null) {
        attempt = new Attempt();
        begin(attempt, effect, machine);
      } else if (attempt.phase == Phase.FAILED && --attempt.pause <= 0) {
        begin(attempt, effect, machine);
      } else if (attempt.phase == Phase.DONE && (attempt.told == null || attempt.told.isDone())) {
        attempt.told =
            new InternalRequest(new SessionRequest.EffectDone(effect.index(), effect.number()));
        done.add(attempt.told);
      }
      present.put(effect.id(), attempt);
    }
    attempts = present;
    return done;
  }

  private static void begin(
      Attempt attempt, Effect effect, Function<Effect, CompletionStage<?>> machine) {
    attempt.phase = Phase.UNDER_WAY;
    attempt.pause = 1 << Math.min(attempt.failures++, MOST_DOUBLINGS);
    try {
      var unused =
          machine
              .apply(effect)
              .whenComplete(
                  (result, failure) -> attempt.phase = failure == null ? Phase.DONE : Phase.FAILED);
    } catch (Exception failed) {
      attempt.phase = Phase.FAILED;
    }
  }
}
