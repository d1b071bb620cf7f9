package io.pekkoraft.host;

import io.pekkoraft.client.RequestQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Pretends that a process has hosted many members. By default, only such a process lets its idle
 * groups sleep.
 */
public final class PastMembers {
  private PastMembers() {}

  /** Registers more than {@link Pacer#FEW_MEMBERS} dummy members, and removes them again. */
  public static void addMany(ActorSystem<?> system) {
    List<Runnable> removals = new ArrayList<>();
    while (removals.size() <= Pacer.FEW_MEMBERS) {
      RequestQueue idle = new RequestQueue(1, () -> 0, Duration.ZERO);
      removals.add(Host.of(system).addMember(idle, () -> {}));
    }
    removals.forEach(Runnable::run);
  }
}
