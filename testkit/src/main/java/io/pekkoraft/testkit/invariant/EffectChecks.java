package io.pekkoraft.testkit.invariant;

import io.pekkoraft.api.Effect;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.testkit.engine.SimulatedMember;
import java.util.HashSet;
import java.util.Set;

/**
 * Checks the side effects that state machines request (invariant I38). An effect may begin only
 * after its entry was applied. The log may mark an effect as done only after the effect has
 * succeeded, or the test has given it up.
 */
public final class EffectChecks {
  private final Invariants invariants;
  private final Set<String> done = new HashSet<>();

  EffectChecks(Invariants invariants) {
    this.invariants = invariants;
  }

  public void begun(SimulatedMember node, Effect effect) {
    invariants.check(
        effect.index() <= invariants.appliedIndex(node),
        "I38 only an effect of what is applied is carried out",
        node,
        effect::id);
  }

  public void worked(Effect effect) {
    done.add(effect.index() + "-" + effect.number());
  }

  void givenUp(SessionRequest.EffectDone removal) {
    done.add(removal.index() + "-" + removal.number());
  }

  /** Called when a member has applied a {@code SESSION} entry, which may mark an effect as done. */
  public void applied(SimulatedMember node, LogEntry entry) {
    if (SessionEntry.ofPayload(entry.payload()).request() instanceof SessionRequest.EffectDone it) {
      String id = it.index() + "-" + it.number();
      invariants.check(
          done.contains(id),
          "I38 what the log says to be done has been carried out",
          node,
          () -> id);
    }
  }
}
