package io.pekkoraft.role.request;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.DuplicateRequestFilter;
import io.pekkoraft.message.PeerMessage.Answered;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.Forwarded;
import io.pekkoraft.message.PeerMessage.Placed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the requests that this member has forwarded, until their outcomes are known. Usually the
 * leader replies. If the leader is lost, the outcome is derived from the log:
 *
 * <ul>
 *   <li>A forwarded request can be appended only in the term in which it was forwarded. So its
 *       outcome is final once an entry of a newer term is committed.
 *   <li>The leader marks the entries that hold this member's requests ({@link Placed}). The local
 *       state machine answers such a request when its entry is committed.
 *   <li>Entries that arrive from a later leader, or in a snapshot, have no such marks. A request
 *       that could be among them ends as indeterminate.
 *   <li>Any other request was not appended, or its entry was discarded. It can be retried without
 *       taking effect twice.
 * </ul>
 */
public final class Forwards {

  /**
   * A request that either the leader or the local state machine can answer. It is indeterminate
   * only if neither knows the outcome.
   */
  private static final class Forward implements ClientRequest {
    final ClientRequest client;
    private final AtomicReference<@Nullable String> doubt = new AtomicReference<>();

    /** The index of the request's entry, or 0 if the leader has not reported it. */
    long index;

    /** Whether the entry was passed to the local state machine. */
    boolean applying;

    /**
     * Whether the request may be among entries that arrived without the leader's {@link Placed}
     * marks.
     */
    boolean missed;

    boolean leaderInDoubt;

    private long sentNanos;
    private long patienceNanos;

    Forward(ClientRequest client, long nowNanos, long patienceNanos) {
      this.client = client;
      this.sentNanos = nowNanos;
      this.patienceNanos = patienceNanos;
    }

    /** Returns whether the request should be resent. The timeout doubles with each retry. */
    boolean seemsLost(long nowNanos) {
      if (index != 0 || leaderInDoubt || isDone() || nowNanos - sentNanos < patienceNanos) {
        return false;
      }
      sentNanos = nowNanos;
      patienceNanos *= 2;
      return true;
    }

    @Override
    public byte[] command() {
      return client.command();
    }

    @Override
    public LogEntry.Kind kind() {
      return client.kind();
    }

    @Override
    public boolean mayTakeEffect() {
      return client.mayTakeEffect();
    }

    @Override
    public boolean isDone() {
      return client.isDone();
    }

    /** Called by the local state machine. */
    @Override
    public void complete(Outcome outcome) {
      if (outcome instanceof Outcome.Indeterminate unknown) {
        doubted(unknown.reason());
      } else {
        client.complete(outcome);
      }
    }

    void leaderDoubts(String reason) {
      if (!leaderInDoubt) {
        leaderInDoubt = true;
        doubted(reason);
      }
    }

    void miss() {
      if (!applying && !missed) {
        missed = true;
        doubted("this member did not get its entry from that leader");
      }
    }

    private void doubted(String reason) {
      if (!doubt.compareAndSet(null, reason)) {
        String first = doubt.get();
        client.complete(
            new Outcome.Indeterminate(reason.equals(first) ? reason : first + "; " + reason));
      }
    }
  }

  /** The requests that were forwarded in one term. */
  private static final class InTerm {
    final long term;
    final Map<Long, Forward> waiting = new LinkedHashMap<>();
    final Map<Long, Forward> placed = new HashMap<>();

    /**
     * The last index received from this term's leader. Later entries of the term arrive from
     * another leader, without {@link Placed} marks.
     */
    long toldThrough = Long.MAX_VALUE;

    final Set<Bytes> unmarkedCommands = new HashSet<>();

    InTerm(long term) {
      this.term = term;
    }

    boolean mayHold(ClientRequest request) {
      return !unmarkedCommands.isEmpty() && unmarkedCommands.contains(new Bytes(request.command()));
    }
  }

  /**
   * The terms in which requests were forwarded, oldest first. A term is removed once an entry of a
   * later term is committed.
   */
  private final Deque<InTerm> terms = new ArrayDeque<>();

  private List<ClientRequest> notDone = new ArrayList<>();
  private long nextRequestId = 1;
  private boolean distrustsOwnResults;

  /**
   * Sets whether this member's results differ from the leader's. While they do, clients get only
   * the leader's results.
   */
  public void distrustOwnResults(boolean distrust) {
    distrustsOwnResults = distrust;
  }

  /**
   * Registers a request that is being forwarded to the leader of this term, and assigns its id.
   *
   * @param patienceNanos how long to wait for the leader's acknowledgement before the first retry
   */
  public Forwarded add(ClientRequest request, long term, long nowNanos, long patienceNanos) {
    InTerm newest = terms.peekLast();
    if (newest == null || newest.term != term) {
      newest = new InTerm(term);
      terms.addLast(newest);
    }
    long id = nextRequestId++;
    newest.waiting.put(id, new Forward(request, nowNanos, patienceNanos));
    return forwarded(id, request);
  }

  private static Forwarded forwarded(long id, ClientRequest request) {
    return new Forwarded(
        id, new Bytes(request.command()), request.kind(), request.trace().context());
  }

  /**
   * Returns the requests that this term's leader has not acknowledged in time, for example because
   * a connection broke. Resending them unchanged is safe, because the leader drops duplicates
   * ({@link DuplicateRequestFilter}).
   */
  public List<Forwarded> dueForResend(long term, long nowNanos) {
    InTerm newest = terms.peekLast();
    if (newest == null || newest.term != term) {
      return List.of();
    }
    List<Forwarded> lost = new ArrayList<>();
    newest.waiting.forEach((id, forward) -> {
      if (forward.seemsLost(nowNanos)) {
        lost.add(forwarded(id, forward.client));
      }
    });
    return lost;
  }

  /** Describes why the request is pending, or returns an empty string if it is not waiting here. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public String awaited(ClientRequest request) {
    for (InTerm forwarded : terms) {
      for (Forward forward : forwarded.waiting.values()) {
        if (forward.client == request && !forward.applying) {
          return forward.index > 0
              ? "entry " + forward.index + ", which the leader has appended, to be committed"
              : "the leader of term " + forwarded.term + " to answer the forwarded request";
        }
      }
    }
    return "";
  }

  // --- messages from the leader

  /**
   * Handles the leader's reply. An indeterminate outcome is not passed to the client as long as the
   * log may still reveal the real outcome.
   *
   * @return the request if it was refused for lack of a leader, and so can be retried; otherwise
   *     null
   */
  public @Nullable ClientRequest answered(Answered answered) {
    Outcome outcome = answered.outcome();
    for (InTerm forwarded : terms) {
      Forward forward = forwarded.waiting.get(answered.requestId());
      if (forward != null) {
        if (outcome instanceof Outcome.Indeterminate unknown) {
          forward.leaderDoubts(unknown.reason());
          return null;
        }
        forwarded.waiting.remove(answered.requestId());
        if (outcome instanceof Outcome.NotLeader || outcome instanceof Outcome.NoLeader) {
          return forward.client;
        }
        forward.client.complete(outcome);
      }
    }
    return null;
  }

  /**
   * Records which entries of an accepted append hold this member's requests.
   *
   * @param addressed false if the leader did not know this member's boot id, and so could not mark
   *     the entries
   */
  public void told(AppendEntries append, boolean addressed) {
    InTerm newest = terms.peekLast();
    if (newest == null || newest.term != append.term()) {
      return;
    }
    for (Placed placed : append.placed()) {
      Forward forward = newest.waiting.get(placed.requestId());
      if (forward != null && !forward.applying) {
        forward.index = placed.index();
        newest.placed.put(placed.index(), forward);
      }
    }
    if (!addressed && !append.slice().isEmpty()) {
      missUnplaced(newest);
    }
  }

  // --- outcomes from the log

  /**
   * Called when this member moves to a newer term.
   *
   * @param toldThrough the last index at which its log matched that of the old leader
   */
  public void termOver(long toldThrough) {
    InTerm newest = terms.peekLast();
    if (newest != null && newest.toldThrough == Long.MAX_VALUE) {
      newest.toldThrough = toldThrough;
    }
  }

  /**
   * Called for each committed entry, in order.
   *
   * @return the request to complete with the entry's result, or null
   */
  @Nullable ClientRequest committed(LogEntry entry) {
    // An entry whose payload is only on disk (unloaded) cannot hold a pending request. Such an
    // entry has either passed through this method before, or was written before this member
    // restarted.
    if (terms.isEmpty() || entry.isUnloaded()) {
      return null;
    }
    settleBefore(entry.term());
    InTerm forwarded = terms.peekFirst();
    if (forwarded == null || forwarded.term != entry.term()) {
      return null;
    }
    Forward placed = forwarded.placed.remove(entry.index());
    if (placed != null) {
      placed.applying = true;
      if (distrustsOwnResults) {
        placed.doubted("it is committed, but this member's results differ from the leader's");
        return null;
      }
      return placed;
    }
    if (entry.index() > forwarded.toldThrough && entry.kind() != LogEntry.Kind.NO_OP) {
      forwarded.unmarkedCommands.add(new Bytes(commandOf(entry)));
    }
    return null;
  }

  /** Returns the command as the client submitted it. */
  private static byte[] commandOf(LogEntry entry) {
    return entry.kind() == LogEntry.Kind.SESSION
        ? SessionEntry.requestOf(entry.payload())
        : entry.payload();
  }

  /** Called when a snapshot has replaced the log, so that its entries cannot be inspected. */
  public void installed(LogPosition last) {
    for (InTerm forwarded : terms) {
      forwarded.placed.values().removeIf(forward -> forward.index <= last.index());
      missUnplaced(forwarded);
    }
    settleBefore(last.term());
  }

  /** Marks each request without a known index as possibly appended. */
  private static void missUnplaced(InTerm forwarded) {
    for (Forward forward : forwarded.waiting.values()) {
      if (!forwarded.placed.containsKey(forward.index)) {
        forward.miss();
      }
    }
  }

  /**
   * Settles the requests of all earlier terms, because no further entry of those terms can be
   * committed.
   */
  private void settleBefore(long term) {
    InTerm oldest = terms.peekFirst();
    while (oldest != null && oldest.term < term) {
      terms.removeFirst();
      settle(oldest);
      oldest = terms.peekFirst();
    }
  }

  private void settle(InTerm over) {
    for (Forward forward : over.waiting.values()) {
      boolean manySteps = forward.client.asMembershipChange() != null;
      if (manySteps || over.mayHold(forward.client)) {
        forward.miss();
      }
      if (forward.applying || forward.missed) {
        forward.leaderDoubts("the leader of term " + over.term + " was lost before it answered");
      } else if (!forward.isDone()) {
        notDone.add(forward.client);
      }
    }
  }

  /** Removes and returns the requests that certainly had no effect, and can be retried. */
  public List<ClientRequest> takeRetryable() {
    if (notDone.isEmpty()) {
      return List.of();
    }
    List<ClientRequest> taken = notDone;
    notDone = new ArrayList<>();
    return taken;
  }

  // --- cleanup

  public void forgetDone() {
    for (InTerm forwarded : terms) {
      forwarded.waiting.values().removeIf(Forward::isDone);
      forwarded.placed.values().removeIf(Forward::isDone);
    }
  }

  /** Returns whether an unanswered request is known to be in an entry up to this index. */
  public boolean awaitsEntryThrough(long index) {
    for (InTerm forwarded : terms) {
      for (Forward forward : forwarded.placed.values()) {
        if (forward.index <= index && !forward.isDone()) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns true if no forwarded request is pending. */
  public boolean isEmpty() {
    return terms.stream().allMatch(forwarded -> forwarded.waiting.isEmpty());
  }

  void failAll(Outcome outcome) {
    terms.forEach(forwarded ->
        forwarded.waiting.values().forEach(forward -> forward.client.complete(outcome)));
    terms.clear();
  }
}
