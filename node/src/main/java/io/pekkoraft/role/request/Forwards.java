package io.pekkoraft.role.request;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.ForwardedOnce;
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
 * The requests of this node's clients that it has forwarded, until it is known what became of them.
 * Mostly the leader answers. If it cannot any more, the log does:
 *
 * <ul>
 *   <li>A leader appends a forwarded request in the term that it was forwarded in, or never. So
 *       once an entry of a newer term is committed, it is settled which of them are committed.
 *   <li>With the entries of its term the leader says which of them are this node's requests ({@link
 *       Placed}). Such a one is answered by this node's own state machine when it is committed.
 *   <li>All others were not appended, or their entries are lost for good: they may be proposed
 *       again without taking effect twice.
 *   <li>Nobody knows of the entries that came only from a later leader, or in a snapshot. A request
 *       that could be one of those ends as indeterminate.
 * </ul>
 */
public final class Forwards {

  /**
   * A request that two may answer: its leader, and this node's own state machine. Only when neither
   * can say how it ended is it indeterminate.
   */
  private static final class Forward implements ClientRequest {
    final ClientRequest client;
    private final AtomicReference<@Nullable String> doubt = new AtomicReference<>();

    /** Its entry; 0 if the leader has not told. */
    long index;

    /** In the hands of this node's state machine. */
    boolean applying;

    /** It may be among entries that this node was not told about. */
    boolean missed;

    boolean leaderInDoubt;

    private long sentNanos;
    private long patienceNanos;

    Forward(ClientRequest client, long nowNanos, long patienceNanos) {
      this.client = client;
      this.sentNanos = nowNanos;
      this.patienceNanos = patienceNanos;
    }

    /** Whether the leader may never have got it: each time it is given twice the time. */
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

    /** Called by this node's state machine. */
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

  /** What was forwarded to the leader of one term. */
  private static final class InTerm {
    final long term;
    final Map<Long, Forward> waiting = new LinkedHashMap<>();
    final Map<Long, Forward> placed = new HashMap<>();

    /** Of entries of this term above this index, nobody said whose they are. */
    long toldThrough = Long.MAX_VALUE;

    final Set<Bytes> commandsNotToldOf = new HashSet<>();

    InTerm(long term) {
      this.term = term;
    }

    boolean mayHold(ClientRequest request) {
      return !commandsNotToldOf.isEmpty()
          && commandsNotToldOf.contains(new Bytes(request.command()));
    }
  }

  /** Oldest first; those before the newest committed entry's term are settled and gone. */
  private final Deque<InTerm> terms = new ArrayDeque<>();

  private List<ClientRequest> notDone = new ArrayList<>();
  private long nextRequestId = 1;
  private boolean distrustsOwnResults;

  /** While this node's results differ from a leader's, only the leader answers its clients. */
  public void distrustOwnResults(boolean so) {
    distrustsOwnResults = so;
  }

  /**
   * Remembers a request that is being forwarded to the leader of this term, and numbers it.
   *
   * @param patienceNanos how long the leader may take to say that it has it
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
   * Requests that the leader of this term says nothing of, as when a connection broke on their way.
   * To be sent again as they were: it appends none twice ({@link ForwardedOnce}).
   */
  public List<Forwarded> seemingLost(long term, long nowNanos) {
    InTerm newest = terms.peekLast();
    if (newest == null || newest.term != term) {
      return List.of();
    }
    List<Forwarded> lost = new ArrayList<>();
    newest.waiting.forEach(
        (id, forward) -> {
          if (forward.seemsLost(nowNanos)) {
            lost.add(forwarded(id, forward.client));
          }
        });
    return lost;
  }

  /** What a request waits for that is neither answered nor given to the state machine. */
  public String awaited(ClientRequest request) {
    for (InTerm forwarded : terms) {
      for (Forward forward : forwarded.waiting.values()) {
        if (forward.client == request && !forward.applying) {
          return forward.index > 0
              ? "entry " + forward.index + " to be committed, which the leader has appended"
              : "the leader of term " + forwarded.term + " to answer, to which it was forwarded";
        }
      }
    }
    return "";
  }

  // --- what the leader says

  /**
   * The leader's answer. One that leaves the outcome open is kept back as long as the log may tell.
   *
   * @return the request if it was refused for lack of a leader, and so is certainly not done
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
   * Entries of the present leader are in the log.
   *
   * @param addressed false if the leader did not know this member's boot id: then it could not say
   *     which entries are this one's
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

  // --- what the log says

  /**
   * The term is over for this node.
   *
   * @param toldThrough up to where its log matched that of the term's leader
   */
  public void termOver(long toldThrough) {
    InTerm newest = terms.peekLast();
    if (newest != null && newest.toldThrough == Long.MAX_VALUE) {
      newest.toldThrough = toldThrough;
    }
  }

  /**
   * The next entry is committed.
   *
   * @return the request that it is, to be answered with its result; or null
   */
  @Nullable ClientRequest committed(LogEntry entry) {
    if (terms.isEmpty() || entry.isUnloaded()) { // that was seen before, or is of an earlier run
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
      forwarded.commandsNotToldOf.add(new Bytes(asked(entry)));
    }
    return null;
  }

  /** The command of the request that led to the entry. */
  private static byte[] asked(LogEntry entry) {
    return entry.kind() == LogEntry.Kind.SESSION
        ? SessionEntry.requestOf(entry.payload())
        : entry.payload();
  }

  /** A snapshot took the place of the log: what is in it is not seen one by one. */
  public void installed(LogPosition last) {
    for (InTerm forwarded : terms) {
      forwarded.placed.values().removeIf(forward -> forward.index <= last.index());
      missUnplaced(forwarded);
    }
    settleBefore(last.term());
  }

  /** There are entries that could be any request whose place is not known. */
  private static void missUnplaced(InTerm forwarded) {
    for (Forward forward : forwarded.waiting.values()) {
      if (!forwarded.placed.containsKey(forward.index)) {
        forward.miss();
      }
    }
  }

  /** No entry of an earlier term can be committed any more. */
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

  /** Requests that certainly took no effect, and never will unless they are proposed again. */
  public List<ClientRequest> takeNotDone() {
    if (notDone.isEmpty()) {
      return List.of();
    }
    List<ClientRequest> taken = notDone;
    notDone = new ArrayList<>();
    return taken;
  }

  // --- the end

  public void forgetDone() {
    for (InTerm forwarded : terms) {
      forwarded.waiting.values().removeIf(Forward::isDone);
      forwarded.placed.values().removeIf(Forward::isDone);
    }
  }

  /** Whether no request waits for a leader's answer, or for its entry. */
  public boolean isEmpty() {
    return terms.stream().allMatch(forwarded -> forwarded.waiting.isEmpty());
  }

  void failAll(Outcome outcome) {
    terms.forEach(
        forwarded ->
            forwarded.waiting.values().forEach(forward -> forward.client.complete(outcome)));
    terms.clear();
  }
}
