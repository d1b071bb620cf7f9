package io.pekkoraft.bench;

import io.pekkoraft.api.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Counts commands and replies with the count, which reveals a lost or duplicated command. */
final class Counter implements StateMachine {
  private record Awaited(long count, CompletableFuture<Void> reached) {}

  private final boolean usesTime;
  private final AtomicLong count = new AtomicLong();
  private volatile @Nullable Awaited awaited;

  Counter(boolean usesTime) {
    this.usesTime = usesTime;
  }

  /** Safe to call from any thread. */
  long count() {
    return count.get();
  }

  /**
   * Returns a stage that completes when the count reaches {@code least}. Safe to call from any
   * thread. Only the stage of the latest call is completed.
   */
  CompletionStage<Void> reaches(long least) {
    Awaited next = new Awaited(least, new CompletableFuture<>());
    awaited = next;
    completeIfReached(count.get());
    return next.reached();
  }

  /** Sets the count from a snapshot or from a {@link TypedCounter}. */
  void set(long now) {
    count.set(now);
    completeIfReached(now);
  }

  private void completeIfReached(long now) {
    Awaited next = awaited;
    if (next != null && now >= next.count()) {
      next.reached().complete(null);
    }
  }

  @Override
  public byte[] apply(long index, byte[] command) {
    long now = count.incrementAndGet();
    completeIfReached(now);
    return ByteBuffer.allocate(Long.BYTES).putLong(now).array();
  }

  @Override
  public byte[] query(byte[] query) {
    return ByteBuffer.allocate(Long.BYTES).putLong(count.get()).array();
  }

  @Override
  public boolean usesTime() {
    return usesTime;
  }

  @Override
  public boolean appliesQuickly() {
    return true;
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    new DataOutputStream(out).writeLong(count.get());
  }

  @Override
  public void restore(InputStream in) throws IOException {
    set(new DataInputStream(in).readLong());
  }
}
