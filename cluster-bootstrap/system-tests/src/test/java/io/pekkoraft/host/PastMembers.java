package io.pekkoraft.host;

import io.pekkoraft.client.RequestQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;

/** Gives a process the history that automatic sleep needs, without the cost of running groups. */
public final class PastMembers {
  private PastMembers() {}

  /** Counts more than {@link Pacer#FEW_MEMBERS} members, and removes them again. */
  public static void addMany(ActorSystem<?> system) {
    List<Runnable> removals = new ArrayList<>();
    while (removals.size() <= Pacer.FEW_MEMBERS) {
      RequestQueue idle = new RequestQueue(1, () -> 0, Duration.ZERO);
      removals.add(Host.of(system).addMember(idle, () -> {}));
    }
    removals.forEach(Runnable::run);
  }
}
