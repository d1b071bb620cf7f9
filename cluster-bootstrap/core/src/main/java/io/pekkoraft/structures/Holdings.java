package io.pekkoraft.structures;

import io.pekkoraft.api.Outcome;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The locks and keys that one {@link RaftStructures} holds, and its pending requests for more.
 * Thread-safe.
 *
 * <p>Each {@link RaftHolding} is registered here before the application receives it. So once {@link
 * #close} has ended all requests, this object knows every holding that the application has.
 */
final class Holdings {
  private final Set<HoldingRequest> requests = new LinkedHashSet<>();
  private final Set<RaftHolding> held = new LinkedHashSet<>();
  private @Nullable Outcome closed;
  private boolean wasUsed;

  /**
   * Keeps a request until it ends. If {@link #close} has been called, the request is refused at
   * once.
   */
  void admit(HoldingRequest request) {
    Outcome refusal;
    synchronized (this) {
      refusal = closed;
      wasUsed |= refusal == null;
      requests.add(request);
    }
    request.whenOver(() -> remove(request));
    if (refusal != null) {
      request.refuse(refusal);
    }
  }

  /** Keeps a holding until its holder has stopped. */
  void add(RaftHolding holding) {
    synchronized (this) {
      held.add(holding);
    }
    var unused = holding.vacated().thenRun(() -> remove(holding));
  }

  private synchronized void remove(HoldingRequest request) {
    requests.remove(request);
  }

  private synchronized void remove(RaftHolding holding) {
    held.remove(holding);
  }

  /** Whether any request was admitted. */
  synchronized boolean wasUsed() {
    return wasUsed;
  }

  synchronized boolean isClosed() {
    return closed != null;
  }

  /** Rejects all pending and future requests. */
  void close(Outcome why) {
    synchronized (this) {
      closed = why;
    }
    refuseWaiting(why);
  }

  void refuseWaiting(Outcome why) {
    List<HoldingRequest> all;
    synchronized (this) {
      all = List.copyOf(requests);
    }
    all.forEach(request -> request.refuse(why));
  }

  /** {@linkplain RaftHolding#revoke Revokes} all holdings concurrently. */
  CompletableFuture<?> revokeAll(CompletableFuture<?> patience, CompletableFuture<?> grace) {
    List<RaftHolding> all;
    synchronized (this) {
      all = List.copyOf(held);
    }
    return CompletableFuture.allOf(
        all.stream().map(one -> one.revoke(patience, grace)).toArray(CompletableFuture<?>[]::new));
  }
}
