package io.pekkoraft.journal.machine;

import io.pekkoraft.api.CommandContext;
import java.time.Duration;

/** A fake command context that records only whether a timer is running. */
final class Timers implements CommandContext {
  boolean isRunning;

  @Override
  public long index() {
    return 1;
  }

  @Override
  public long term() {
    return 1;
  }

  @Override
  public Duration time() {
    return Duration.ZERO;
  }

  @Override
  public int version() {
    return 2;
  }

  @Override
  public long session() {
    return 0;
  }

  @Override
  public void startTimer(String name, Duration after) {
    isRunning = true;
  }

  @Override
  public void cancelTimer(String name) {
    isRunning = false;
  }

  @Override
  public void effect(byte[] content) {
    throw new AssertionError("the journal has no effects");
  }
}
