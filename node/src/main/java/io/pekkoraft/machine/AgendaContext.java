package io.pekkoraft.machine;

import io.pekkoraft.api.CommandContext;
import java.time.Instant;
import java.util.List;

/** The context of an entry, as a state machine sees it that {@link UsesAgenda uses the agenda}. */
public interface AgendaContext extends CommandContext {

  /** Returns the {@link AgreedTime}. */
  Instant now();

  /** Returns a number that is greater than all earlier ones, also after a restore. */
  long nextToken();

  /** Returns the command of the timer that is firing. */
  byte[] dueCommand();

  /** Returns why commands of this class have to wait for room, or an empty string. */
  String lackOfRoom(String commandClass);

  /** Makes all the changes that one command has asked for, even beyond the limits. */
  void change(String commandClass, List<AgendaChange> changes);

  /** Lets the timer that is firing fire again a little later. */
  void postpone();
}
