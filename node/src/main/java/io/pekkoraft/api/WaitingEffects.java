package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import java.time.Duration;
import java.util.List;

/**
 * The {@linkplain Effect effects} that have not been carried out yet, as one member sees them.
 *
 * @param count the number of waiting effects
 * @param oldest the oldest of them, at most 100
 */
@StableApi
public record WaitingEffects(int count, List<Entry> oldest) {

  /**
   * One waiting effect.
   *
   * @param id its {@link Effect#id}
   * @param age the time since this member applied its command, or loaded it from a snapshot
   * @param failures how many attempts have failed at this member. Only a leader makes attempts
   * @param lastFailure the class name of the last exception, or empty if no attempt has failed
   */
  public record Entry(String id, Duration age, int failures, String lastFailure) {}

  public WaitingEffects {
    oldest = List.copyOf(oldest);
  }

  /** Returns the age of the oldest effect, or zero if none waits. */
  public Duration age() {
    return oldest.isEmpty() ? Duration.ZERO : oldest.get(0).age();
  }
}
