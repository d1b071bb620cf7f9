package io.pekkoraft.machine;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.message.Refusal;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Records which commands of sessions have taken effect, and their answers, so that none takes
 * effect twice (thesis 6.3). The limits are constants, because members with different limits would
 * refuse different commands.
 *
 * <p>For the same reason, {@link VaryingResults} do not count towards those limits. Each member
 * bounds them by itself: it keeps a placeholder for a result that does not fit.
 */
public final class SessionTable {
  /** Log time at which nothing happens. */
  public static final long NEVER = Long.MAX_VALUE;

  /** Answers that a client has not confirmed, for each session. */
  public static final int MAX_ANSWERS = 1_000;

  /** Their bytes; a single answer may have more. */
  public static final long MAX_SESSION_BYTES = 4L << 20;

  /** All sessions and keys with their answers. */
  public static final long MAX_BYTES = 64L << 20;

  /**
   * Room above {@link #MAX_BYTES} that keys cannot take, once the log has named an epoch. As much
   * again is kept for the lowest unanswered command of each session.
   */
  static final long RESERVED_BYTES = 8L << 20;

  private static final long SESSION_BYTES = 256;
  private static final long ANSWER_BYTES = 128;
  private static final byte[] NOTHING = {};
  private static final Duration RETRY_AFTER = Duration.ofMillis(100);

  /**
   * How a command was answered.
   *
   * @param result null if the command is skipped
   */
  @SuppressWarnings("ArrayRecordComponent") // handed over, not compared
  private record Answer(long index, byte @Nullable [] result) {
    long bytes() {
      return ANSWER_BYTES + resultBytes();
    }

    long resultBytes() {
      return result == null ? 0 : result.length;
    }

    Outcome outcome() {
      return result == null ? Applier.skippedOutcome(index) : new Outcome.Committed(index, result);
    }
  }

  /** What the state machine is called for. */
  interface Calls {

    /**
     * @param session 0 if the command came by a key
     * @return the answer; null if the command is skipped
     */
    byte @Nullable [] apply(byte[] command, long session);

    void sessionEnded(long session);
  }

  private static final class Session {
    /** The index of the entry that opened it. */
    final long id;

    /** By which its only command is asked again; empty if it has numbers for that. */
    final String key;

    /** Of that command. */
    final long commandHash;

    final long timeToLiveNanos;
    final NavigableMap<Long, Answer> answers = new TreeMap<>();
    long endNanos;
    long unanswered = 1;
    long bytes;

    Session(long id, String key, long commandHash, long timeToLiveNanos, long endNanos) {
      this.id = id;
      this.key = key;
      this.commandHash = commandHash;
      this.timeToLiveNanos = timeToLiveNanos;
      this.endNanos = endNanos;
      this.bytes = SESSION_BYTES + key.length();
    }

    long resultBytes() {
      return answers.values().stream().mapToLong(Answer::resultBytes).sum();
    }
  }

  private final NavigableMap<Long, Session> sessions = new TreeMap<>();
  private final Map<String, Session> keyed = new ConcurrentHashMap<>();
  private final TreeSet<Session> byEnd =
      new TreeSet<>(
          Comparator.<Session>comparingLong(one -> one.endNanos).thenComparingLong(one -> one.id));

  private long bytes;

  /** The part of {@link #bytes} that the results take. */
  private long resultBytes;

  /** Not replicated: only a reason for a leader to have the reserves opened. */
  private boolean hasRefused;

  /** Whether a request was refused for lack of room, since this was made or read. */
  boolean hasRefused() {
    return hasRefused;
  }

  long bytes() {
    return bytes;
  }

  /** May be asked by any thread. */
  boolean knowsKey(String key) {
    return keyed.containsKey(key);
  }

  boolean isEmpty() {
    return sessions.isEmpty();
  }

  /** When the next session is over, unless it is used; {@link #NEVER} if there is none. */
  public long dueNanos() {
    return byEnd.isEmpty() ? NEVER : byEnd.first().endNanos;
  }

  /** Ends the session that is due first. */
  void endFirst(Calls calls) {
    end(byEnd.first(), calls);
  }

  private void end(Session session, Calls calls) {
    remove(session);
    if (session.key.isEmpty()) {
      calls.sessionEnded(session.id);
    }
  }

  /**
   * Applies what was asked, after all that is over by then has ended.
   *
   * @param hasReserves false for entries before the log has named an epoch, which all versions have
   *     to apply alike
   * @param varying null if equal results have equal sizes on all members
   * @return the answer to the caller
   */
  Outcome apply(
      long index,
      SessionRequest request,
      long logTimeNanos,
      boolean hasReserves,
      @Nullable VaryingResults varying,
      Calls calls) {
    long reserve = hasReserves ? RESERVED_BYTES : 0;
    if (request instanceof SessionRequest.Open open) {
      return counted(varying) < MAX_BYTES + reserve
          ? open(index, open.timeToLiveNanos(), logTimeNanos)
          : refuse();
    }
    if (request instanceof SessionRequest.Keyed command) {
      return answer(index, command, logTimeNanos, varying, calls);
    }
    if (request instanceof SessionRequest.Tick) {
      return done(index);
    }
    long id =
        request instanceof SessionRequest.Command command
            ? command.session()
            : request instanceof SessionRequest.KeepAlive alive
                ? alive.session()
                : ((SessionRequest.Close) request).session();
    Session session = sessions.get(id);
    if (session == null || !session.key.isEmpty()) {
      return Refusal.sessionEnded(
          "session " + id + " is over: it was closed, or not used for its time to live");
    }
    if (request instanceof SessionRequest.Close) {
      end(session, calls);
      return done(index);
    }
    byEnd.remove(session);
    session.endNanos = logTimeNanos + session.timeToLiveNanos;
    byEnd.add(session);
    if (request instanceof SessionRequest.Command command) {
      confirm(session, command.unanswered());
      return answer(index, session, command, reserve, varying, calls);
    }
    confirm(session, ((SessionRequest.KeepAlive) request).unanswered());
    return done(index);
  }

  private static Outcome done(long index) {
    return new Outcome.Committed(index, NOTHING);
  }

  private Outcome open(long index, long timeToLiveNanos, long logTimeNanos) {
    add(new Session(index, "", 0, timeToLiveNanos, logTimeNanos + timeToLiveNanos));
    return done(index);
  }

  private void add(Session session) {
    sessions.put(session.id, session);
    byEnd.add(session);
    if (!session.key.isEmpty()) {
      keyed.put(session.key, session);
    }
    bytes += session.bytes;
    resultBytes += session.resultBytes();
  }

  private void remove(Session session) {
    sessions.remove(session.id);
    byEnd.remove(session);
    keyed.remove(session.key);
    bytes -= session.bytes;
    resultBytes -= session.resultBytes();
  }

  /**
   * @param sign 1 for an answer that is added, -1 for one that is removed
   */
  private void count(Session session, Answer answer, int sign) {
    session.bytes += sign * answer.bytes();
    bytes += sign * answer.bytes();
    resultBytes += sign * answer.resultBytes();
  }

  /** The size that decides whether a request is admitted. It is the same on all members. */
  private long counted(@Nullable VaryingResults varying) {
    return varying == null ? bytes : bytes - resultBytes;
  }

  /** What this member keeps of an answer, if all results together may take {@code limit} bytes. */
  private Answer kept(Answer answer, long limit, @Nullable VaryingResults varying) {
    byte[] result = answer.result();
    return varying == null || result == null || resultBytes + result.length <= limit
        ? answer
        : new Answer(answer.index(), varying.placeholderFor(result));
  }

  private void confirm(Session session, long unanswered) {
    if (unanswered > session.unanswered) {
      session.unanswered = unanswered;
      while (!session.answers.isEmpty() && session.answers.firstKey() < unanswered) {
        count(session, session.answers.pollFirstEntry().getValue(), -1);
      }
    }
  }

  private Outcome answer(
      long index,
      Session session,
      SessionRequest.Command command,
      long reserve,
      @Nullable VaryingResults varying,
      Calls calls) {
    Answer known = session.answers.get(command.number());
    if (known != null) {
      return known.outcome();
    }
    if (command.number() < session.unanswered) {
      return new Outcome.Rejected("the client has had the answer to this command");
    }
    if (!hasRoom(session, command.number(), reserve, varying)) {
      return refuse();
    }
    Answer whole = act(index, command.command(), session.id, calls);
    Answer first = kept(whole, MAX_BYTES + RESERVED_BYTES, varying);
    session.answers.put(command.number(), first);
    count(session, first, 1);
    return whole.outcome();
  }

  /**
   * The client can confirm no later answer before it has that of its lowest command. So that one is
   * admitted however full its session is, or the room would never be freed.
   */
  private boolean hasRoom(
      Session session, long number, long reserve, @Nullable VaryingResults varying) {
    if (reserve > 0 && number == session.unanswered) {
      return counted(varying) < MAX_BYTES + 2 * reserve;
    }
    return session.answers.size() < MAX_ANSWERS
        && (varying != null || session.bytes < MAX_SESSION_BYTES)
        && counted(varying) < MAX_BYTES + reserve;
  }

  private Outcome refuse() {
    hasRefused = true;
    return new Outcome.Overloaded(RETRY_AFTER);
  }

  private Outcome answer(
      long index,
      SessionRequest.Keyed command,
      long logTimeNanos,
      @Nullable VaryingResults varying,
      Calls calls) {
    long hash = ChainHash.xxh64(command.command(), 0, command.command().length, 0);
    Session known = keyed.get(command.key());
    if (known != null) {
      return known.commandHash == hash
          ? known.answers.firstEntry().getValue().outcome()
          : new Outcome.Rejected("the key was used for another command, at index " + known.id);
    }
    if (counted(varying) >= MAX_BYTES) {
      return refuse();
    }
    Answer whole = act(index, command.command(), 0, calls);
    Answer first = kept(whole, MAX_BYTES, varying);
    long end = logTimeNanos + command.timeToLiveNanos();
    Session session = new Session(index, command.key(), hash, command.timeToLiveNanos(), end);
    session.answers.put(1L, first);
    session.bytes += first.bytes();
    add(session);
    return whole.outcome();
  }

  /** A state machine may use the array of its result again: so a copy is kept. */
  private static Answer act(long index, byte[] command, long session, Calls calls) {
    byte[] result = calls.apply(command, session);
    return new Answer(index, result == null ? null : result.clone());
  }

  // --- snapshots

  void write(DataOutputStream out) throws IOException {
    out.writeInt(sessions.size());
    for (Session session : sessions.values()) {
      out.writeLong(session.id);
      out.writeUTF(session.key);
      out.writeLong(session.commandHash);
      out.writeLong(session.timeToLiveNanos);
      out.writeLong(session.endNanos);
      out.writeLong(session.unanswered);
      out.writeInt(session.answers.size());
      for (Map.Entry<Long, Answer> numbered : session.answers.entrySet()) {
        Answer answer = numbered.getValue();
        out.writeLong(numbered.getKey());
        out.writeLong(answer.index());
        out.writeInt(answer.result() == null ? -1 : answer.result().length);
        out.write(answer.result() == null ? NOTHING : answer.result());
      }
    }
  }

  static SessionTable read(DataInputStream in) throws IOException {
    SessionTable table = new SessionTable();
    for (int count = in.readInt(); count > 0; count--) {
      Session session =
          new Session(in.readLong(), in.readUTF(), in.readLong(), in.readLong(), in.readLong());
      session.unanswered = in.readLong();
      for (int answers = in.readInt(); answers > 0; answers--) {
        long number = in.readLong();
        long index = in.readLong();
        int length = in.readInt();
        Answer answer = new Answer(index, length < 0 ? null : in.readNBytes(length));
        session.answers.put(number, answer);
        session.bytes += answer.bytes();
      }
      table.add(session);
    }
    return table;
  }
}
