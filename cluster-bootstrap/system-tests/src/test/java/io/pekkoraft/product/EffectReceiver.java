package io.pekkoraft.product;

import io.pekkoraft.api.Effect;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * An external system that receives effects. It deduplicates them by id, and keeps its records when
 * a group is replaced.
 */
final class EffectReceiver {
  private final Run run;
  private final Map<String, Long> commandsById = new HashMap<>();
  private final Set<Long> commands = new HashSet<>();

  EffectReceiver(Run run) {
    this.run = run;
  }

  void receive(Effect effect) {
    long command = LedgerCommand.of(effect.content()).id();
    commands.add(command);
    Long earlier = commandsById.putIfAbsent(effect.id(), command);
    if (earlier != null) {
      run.story.reached(Situation.EFFECT_REPEATED);
      run.require(
          earlier == command,
          Invariant.EFFECT_IDS,
          () ->
              "the effects of the commands "
                  + earlier
                  + " and "
                  + command
                  + " both have the id "
                  + effect.id());
    }
  }

  boolean hasEffectOf(long command) {
    return commands.contains(command);
  }
}
