package io.pekkoraft.singleton.contract;

import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;

/** Persists each command, and records how many events it has recovered. */
final class PersistentCounter extends EventSourcedBehavior<String, String, Integer> {
  private final Subject subject;

  PersistentCounter(String id, Subject subject) {
    super(PersistenceId.ofUniqueId(id));
    this.subject = subject;
  }

  @Override
  public Integer emptyState() {
    return 0;
  }

  @Override
  public CommandHandler<String, String, Integer> commandHandler() {
    return (count, command) -> {
      if (count == 1) {
        subject.record("busy");
      }
      return Effect().persist(command);
    };
  }

  @Override
  public EventHandler<Integer, String> eventHandler() {
    return (count, event) -> count + 1;
  }

  @Override
  public SignalHandler<Integer> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), count -> subject.record("recovered-" + count))
        .build();
  }
}
