package io.pekkoraft.machine;

/** A state machine that may use the {@link Agenda}, and with it the time of day. */
public interface UsesAgenda {

  /** Stands for a state machine of which no version uses the agenda. */
  int NEVER = Integer.MAX_VALUE;

  /** Returns the first version that uses the agenda, or {@link #NEVER}. Thread-safe. */
  int agendaVersion();
}
