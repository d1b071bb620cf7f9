package io.pekkoraft.machine;

import java.time.Duration;
import java.time.Instant;

/**
 * A change of the {@link Agenda} that a handler has asked for. The arrays are serialized values.
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public sealed interface AgendaChange {

  /** The longest name of a timer, in bytes of UTF-8. */
  int MAX_NAME_BYTES = TimerTable.MAX_NAME_BYTES;

  record StartTimer(String name, Duration after, byte[] command) implements AgendaChange {}

  record StartTimerAt(String name, Instant time, byte[] command) implements AgendaChange {}

  record CancelTimer(String name) implements AgendaChange {}

  record RequestEffect(byte[] effect) implements AgendaChange {}
}
