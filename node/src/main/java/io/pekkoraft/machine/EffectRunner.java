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
 * Runs effects while this member is the leader. Each effect is retried until it succeeds. The
 * runner then proposes an entry that records the success, and repeats the proposal until the entry
 * is applied. The leader drives both steps by calling {@link #poll}. Used only by the thread that
 * runs the state machine.
 */
public final class EffectRunner {
  static final int MOST_AT_ONCE = 64;

  /**
   * Limits how often the backoff doubles. The backoff is the number of polls before a retry, and
   * doubles after each failure.
   */
  private static final int MAX_DOUBLINGS = 7;

  private enum Phase {
    UNDER_WAY,
    FAILED,
    DONE
  }

  private static final class Attempt {
    volatile Phase phase = Phase.UNDER_WAY;
    int failures;
    int pause;
    @Nullable InternalRequest doneRequest;
  }

  private Map<String, Attempt> attempts = new HashMap<>();

  /**
   * @param machine the function that starts an effect
   * @return the requests that record completed effects in the log
   */
  public List<ClientRequest> poll(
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
      } else if (attempt.phase == Phase.DONE
          && (attempt.doneRequest == null || attempt.doneRequest.isDone())) {
        attempt.doneRequest =
            new InternalRequest(new SessionRequest.EffectDone(effect.index(), effect.number()));
        done.add(attempt.doneRequest);
      }
      present.put(effect.id(), attempt);
    }
    attempts = present;
    return done;
  }

  private static void begin(
      Attempt attempt, Effect effect, Function<Effect, CompletionStage<?>> machine) {
    attempt.phase = Phase.UNDER_WAY;
    attempt.pause = 1 << Math.min(attempt.failures++, MAX_DOUBLINGS);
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
