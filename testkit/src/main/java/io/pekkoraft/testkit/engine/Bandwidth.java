package io.pekkoraft.testkit.engine;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.Forwarded;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.SnapshotPart;

/** Limits how many bytes a simulated link or machine sends per second. Excess bytes are queued. */
public final class Bandwidth {
  private static final long NANOS_PER_SECOND = 1_000_000_000;

  /** The overhead of a message, without its payload. */
  private static final int FRAME_BYTES = 200;

  private static final int ENTRY_BYTES = 40;

  private long bytesPerSecond;
  private long freeNanos;

  /** Sets the limit in bytes per second, or removes it if the argument is 0. */
  public void limit(long number) {
    bytesPerSecond = number;
    freeNanos = 0;
  }

  /** Queues a message, and returns the time at which its last byte has been sent. */
  long through(Envelope envelope, long nowNanos) {
    if (bytesPerSecond == 0) {
      return nowNanos;
    }
    freeNanos =
        Math.max(freeNanos, nowNanos)
            + bytes(envelope.message()) * NANOS_PER_SECOND / bytesPerSecond;
    return freeNanos;
  }

  /** Returns the number of queued bytes. */
  long waitingBytes(long nowNanos) {
    return Math.max(0, freeNanos - nowNanos) * bytesPerSecond / NANOS_PER_SECOND;
  }

  /** Estimates the serialized size of a message. */
  private static long bytes(PeerMessage message) {
    long bytes = FRAME_BYTES;
    if (message instanceof InstallSnapshot || message instanceof SnapshotPart) {
      bytes += message.carriedBytes();
    } else if (message instanceof ForwardProposal forward) {
      for (Forwarded request : forward.requests()) {
        bytes += request.command().length();
      }
    } else if (message instanceof AppendEntries append) {
      for (LogEntry entry : append.slice().entries()) {
        bytes += ENTRY_BYTES + entry.payload().length;
      }
    }
    return bytes;
  }
}
