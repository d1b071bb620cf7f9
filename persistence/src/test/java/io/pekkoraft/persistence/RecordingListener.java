package io.pekkoraft.persistence;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A journal listener that records all callbacks in order. */
final class RecordingListener implements Journal.Listener {
  private final BlockingQueue<Object> callbacks = new LinkedBlockingQueue<>();

  /**
   * Waits for the next callback, and returns its argument: a recovered log, the ticket that
   * identifies a write, a snapshot descriptor, a list of entries or a failure.
   */
  Object next() throws InterruptedException {
    Object next = callbacks.poll(20, TimeUnit.SECONDS);
    if (next == null) {
      throw new AssertionError("no callback from the journal");
    }
    return next;
  }

  /** Returns whether the test has consumed all callbacks. */
  boolean isDrained() {
    return callbacks.isEmpty();
  }

  @Override
  public void recovered(RecoveredLog log) {
    callbacks.add(log);
  }

  @Override
  public void persisted(long ticket) {
    callbacks.add(ticket);
  }

  @Override
  public void compacted(SnapshotDescriptor snapshot) {
    callbacks.add(snapshot);
  }

  @Override
  public void read(long firstIndex, List<LogEntry> entries) {
    callbacks.add(entries);
  }

  @Override
  public void failed(Throwable cause) {
    callbacks.add(cause);
  }
}
