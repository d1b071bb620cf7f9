package io.pekkoraft.testkit.scenario;

import io.pekkoraft.replicated.Replicated;
import org.jspecify.annotations.Nullable;

/** Parses the steps of a scenario, by delegating to one class per family of verbs. */
final class Verbs {
  private final FaultVerbs faults;
  private final MessageVerbs messages;
  private final ClientVerbs clients;
  private final CheckVerbs checks;
  private final @Nullable StateVerbs state;

  /**
   * @param definition the application's replicated state, or null if the scenario uses the
   *     simulator's built-in state machine
   */
  Verbs(ScenarioNames names, MemberArguments members, @Nullable Replicated<?> definition) {
    MessagePattern pattern = new MessagePattern(members);
    Numbers numbers = new Numbers(names, members, pattern);
    Conditions conditions = new Conditions(names, members, numbers);
    this.faults = new FaultVerbs(members, definition);
    this.messages = new MessageVerbs(members, numbers, pattern);
    this.clients = new ClientVerbs(names, members, numbers);
    this.checks = new CheckVerbs(names, members, numbers, conditions);
    this.state = definition == null ? null : new StateVerbs(definition, names, members, clients);
  }

  /** Returns the step, or null if the line does not begin with a known verb. */
  @Nullable Step read(Words words) {
    Step step = state == null ? null : state.read(words);
    if (step == null) {
      step = faults.read(words);
    }
    if (step == null) {
      step = messages.read(words);
    }
    if (step == null) {
      step = clients.read(words);
    }
    return step == null ? checks.read(words) : step;
  }
}
