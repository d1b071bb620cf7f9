package io.pekkoraft.machine;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.Refusals;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Records which commands of sessions have taken effect, and their answers, so that none takes
 * effect twice (thesis 6.3). The limits are constants or come from the log, because members with
 * different limits would refuse different commands.
 *
 * <p>Until a log entry sets a limit for idempotency keys, each key is charged to the sessions'
 * budget like a session with one answer, as in release 0.3.0. After that, keys have a separate
 * budget, and each key is charged the size that it takes in the {@link KeyTable}.
 *
 * <p>{@link VaryingResults} do not count towards the limits, because their sizes differ between
 * members. Each member limits their total size by itself, and keeps a placeholder for a result that
 * does not fit.
 */
public final class SessionTable {
  /** A log time that is never reached. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The maximum number of unacknowledged answers per session. */
  public static final int MAX_ANSWERS = 1_000;

  /**
   * The maximum total size of a session's answers. A single answer may be larger than this limit.
   */
  public static final long MAX_SESSION_BYTES = 4L << 20;

  /**
   * The limit for all sessions and their answers. Idempotency keys count towards it until they have
   * their own limit.
   */
  public static final long MAX_BYTES = KeyRoom.FIRST_LIMIT_BYTES;

  /**
   * Extra capacity above {@link #MAX_BYTES} that sessions can use, but idempotency keys cannot. A
   * second reserve of this size is kept for the lowest unanswered command of each session. Both
   * reserves take effect once the log has recorded an epoch, because the entries before it must be
   * replayed with the results that they had without the reserves.
   */
  static final long RESERVED_BYTES = 8L << 20;

  private static final long SESSION_BYTES = 256;
  private static final long ANSWER_BYTES = 128;
  private static final byte[] NOTHING = {};
  private static final Duration RETRY_AFTER = Duration.ofMillis(100);

  /**
   * The stored answer to a command.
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

    /** Returns an answer with an array of its own, because a caller may change its result. */
    Answer copy() {
      return new Answer(index, result == null ? null : result.clone());
    }

    Outcome outcome() {
      return result == null ? Applier.skippedOutcome(index) : new Outcome.Committed(index, result);
    }
  }

  /** Callbacks to the state machine. */
  interface Calls {

    /**
     * @param session 0 for a command with an idempotency key
     * @return the answer; null if the command is skipped
     */
    byte @Nullable [] apply(byte[] command, long session);

    void sessionEnded(long session);
  }

  private static final class Session {
    /** The index of the entry that opened the session. */
    final long id;

    final long timeToLiveNanos;
    final NumberedAnswers<Answer> answers = new NumberedAnswers<>();
    long endNanos;
    long unanswered = 1;
    long bytes;

    Session(long id, long timeToLiveNanos, long endNanos) {
      this.id = id;
      this.timeToLiveNanos = timeToLiveNanos;
      this.endNanos = endNanos;
      this.bytes = SESSION_BYTES;
    }

    long resultBytes() {
      return bytes - SESSION_BYTES - answers.size() * ANSWER_BYTES;
    }
  }

  private final NavigableMap<Long, Session> sessions = new TreeMap<>();
  private final KeyTable keys = new KeyTable();
  private final TreeSet<Session> byEnd =
      new TreeSet<>(
          Comparator.<Session>comparingLong(one -> one.endNanos).thenComparingLong(one -> one.id));

  /** The limit for idempotency keys, or 0 until a log entry sets one. */
  private long keyLimitBytes;

  /** The size of all sessions, excluding keys. */
  private long bytes;

  /** The part of {@link #bytes} that is taken up by results. */
  private long resultBytes;

  /**
   * Whether a request was refused for lack of space. The flag is not replicated; it only prompts
   * the leader to enable the reserves (see {@link #RESERVED_BYTES}).
   */
  private boolean hasRefused;

  /** Returns whether this instance has rejected a request for lack of space. */
  boolean hasRefused() {
    return hasRefused;
  }

  /** Returns the size of all sessions and keys, including their answers. */
  long bytes() {
    return bytes + keyBytes();
  }

  private long keyBytes() {
    long withoutResults =
        hasKeyLimit()
            ? (long) keys.size() * KeyTable.ROW_BYTES + keys.keyBytes()
            : keys.size() * (SESSION_BYTES + ANSWER_BYTES) + keys.keyChars();
    return withoutResults + keys.resultBytes();
  }

  boolean hasKeyLimit() {
    return keyLimitBytes != 0;
  }

  long keyLimitBytes() {
    return hasKeyLimit() ? keyLimitBytes : MAX_BYTES;
  }

  /**
   * Sets the limit for idempotency keys. Existing keys stay until they expire, even if they exceed
   * it.
   */
  void limitKeys(long limitBytes) {
    keyLimitBytes = Math.max(1, Math.min(limitBytes, KeyRoom.HIGHEST_LIMIT_BYTES));
  }

  KeyRoom keyRoom(@Nullable VaryingResults varying) {
    return new KeyRoom(
        keys.size() == 0 ? 0 : countedForKeys(varying), keyLimitBytes(), hasKeyLimit());
  }

  /** Thread-safe. */
  boolean knowsKey(String key) {
    return keys.contains(key);
  }

  boolean isEmpty() {
    return sessions.isEmpty() && keys.size() == 0;
  }

  /** Returns the log time at which the next session or key expires, or {@link #NEVER}. */
  public long dueNanos() {
    return Math.min(keys.dueNanos(), byEnd.isEmpty() ? NEVER : byEnd.first().endNanos);
  }

  /** Ends the session or key that is due first. */
  void endFirst(Calls calls) {
    if (keys.dueNanos() == dueNanos()) {
      keys.endFirst();
    } else {
      end(byEnd.first(), calls);
    }
  }

  private void end(Session session, Calls calls) {
    remove(session);
    calls.sessionEnded(session.id);
  }

  /**
   * Applies a request. The caller must first expire all sessions and keys that are due.
   *
   * @param hasReserves false until the log has recorded an epoch. Older releases have no reserves,
   *     and all releases must apply the entries before that point identically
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
    if (request instanceof SessionRequest.LimitKeys limit) {
      limitKeys(limit.bytes());
      return done(index);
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
    if (session == null) {
      return Refusals.sessionEnded(
          "session " + id + " is over: it was closed, or not used for its time to live");
    }
    if (request instanceof SessionRequest.Close) {
      end(session, calls);
      return done(index);
    }
    renew(session, logTimeNanos + session.timeToLiveNanos);
    if (request instanceof SessionRequest.Command command) {
      confirm(session, command.unanswered());
      return answer(index, session, command, reserve, varying, calls);
    }
    confirm(session, ((SessionRequest.KeepAlive) request).unanswered());
    return done(index);
  }

  /**
   * Sets a session's expiry time. A session often sends several commands in a row, so its position
   * in {@link #byEnd} usually stays the same and it need not be inserted again.
   */
  private void renew(Session session, long endNanos) {
    Session next = byEnd.last() == session ? null : byEnd.higher(session);
    if (session.endNanos <= endNanos && (next == null || endNanos < next.endNanos)) {
      session.endNanos = endNanos;
    } else {
      byEnd.remove(session);
      session.endNanos = endNanos;
      byEnd.add(session);
    }
  }

  private static Outcome done(long index) {
    return new Outcome.Committed(index, NOTHING);
  }

  private Outcome open(long index, long timeToLiveNanos, long logTimeNanos) {
    add(new Session(index, timeToLiveNanos, logTimeNanos + timeToLiveNanos));
    return done(index);
  }

  private void add(Session session) {
    sessions.put(session.id, session);
    byEnd.add(session);
    bytes += session.bytes;
    resultBytes += session.resultBytes();
  }

  private void remove(Session session) {
    sessions.remove(session.id);
    byEnd.remove(session);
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

  /**
   * Returns the used bytes that count towards the limit for sessions. The value is the same on all
   * members.
   */
  private long counted(@Nullable VaryingResults varying) {
    long all = hasKeyLimit() ? bytes : bytes();
    return varying == null ? all : all - resultsBesideSessions();
  }

  /**
   * Returns the used bytes that count towards the limit for keys. The value is the same on all
   * members.
   */
  private long countedForKeys(@Nullable VaryingResults varying) {
    if (!hasKeyLimit()) {
      return counted(varying);
    }
    return varying == null ? keyBytes() : keyBytes() - keys.resultBytes();
  }

  /** Returns the size of the results that belong to the budget for sessions. */
  private long resultsBesideSessions() {
    return hasKeyLimit() ? resultBytes : resultBytes + keys.resultBytes();
  }

  /** Returns the size of the results that belong to the budget for keys. */
  private long resultsBesideKeys() {
    return hasKeyLimit() ? keys.resultBytes() : resultBytes + keys.resultBytes();
  }

  /**
   * Returns the answer to store: a placeholder if a varying result does not fit, otherwise the
   * original.
   */
  private static Answer kept(Answer answer, long leftBytes, @Nullable VaryingResults varying) {
    byte[] result = answer.result();
    return varying == null || result == null || result.length <= leftBytes
        ? answer
        : new Answer(answer.index(), varying.placeholderFor(result));
  }

  private void confirm(Session session, long unanswered) {
    if (unanswered > session.unanswered) {
      session.unanswered = unanswered;
      while (session.answers.size() > 0 && session.answers.numberAt(0) < unanswered) {
        count(session, session.answers.removeFirst(), -1);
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
      return known.copy().outcome();
    }
    if (command.number() < session.unanswered) {
      return new Outcome.Rejected("the client has had the answer to this command");
    }
    if (!hasRoom(session, command.number(), reserve, varying)) {
      return refuse();
    }
    Answer whole = new Answer(index, calls.apply(command.command(), session.id));
    Answer first =
        kept(whole.copy(), MAX_BYTES + RESERVED_BYTES - resultsBesideSessions(), varying);
    session.answers.put(command.number(), first);
    count(session, first, 1);
    return whole.outcome();
  }

  /**
   * Returns whether the answer to a command can be stored. The lowest unanswered command is
   * admitted even if its session is full. A client acknowledges answers in order, so it could never
   * free any space without the answer to that command.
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
    if (command.key().isEmpty()) { // in a snapshot, an empty key would denote a session
      return new Outcome.Rejected("the key is empty");
    }
    long hash = ChainHash.xxh64(command.command(), 0, command.command().length, 0);
    KeyTable.First known = keys.find(command.key());
    if (known != null) {
      return known.commandHash() == hash
          ? new Answer(known.index(), known.result()).outcome()
          : new Outcome.Rejected("the key was used for another command, at index " + known.index());
    }
    if (countedForKeys(varying) >= keyLimitBytes()) {
      hasRefused |= !hasKeyLimit();
      return Refusals.KEYS_ARE_FULL;
    }
    Answer whole = new Answer(index, calls.apply(command.command(), 0));
    Answer first = kept(whole, keyLimitBytes() - resultsBesideKeys(), varying);
    long end = logTimeNanos + command.timeToLiveNanos();
    keys.add(command.key(), end, new KeyTable.First(index, hash, first.result()));
    return whole.outcome();
  }

  // --- snapshots

  /**
   * Writes the combined number of sessions and keys, and then the sessions. The output of {@link
   * #captureKeys} must follow.
   */
  void writeBeforeKeys(DataOutputStream out) throws IOException {
    out.writeInt(sessions.size() + keys.size());
    for (Session session : sessions.values()) {
      out.writeLong(session.id);
      out.writeUTF(""); // the key, which sessions do not have
      out.writeLong(0); // the command hash, used only by keys
      out.writeLong(session.timeToLiveNanos);
      out.writeLong(session.endNanos);
      out.writeLong(session.unanswered);
      out.writeInt(session.answers.size());
      for (int i = 0; i < session.answers.size(); i++) {
        Answer answer = session.answers.answerAt(i);
        out.writeLong(session.answers.numberAt(i));
        out.writeLong(answer.index());
        out.writeInt(answer.result() == null ? -1 : answer.result().length);
        out.write(answer.result() == null ? NOTHING : answer.result());
      }
    }
  }

  SnapshotFileAccess.Content captureKeys() {
    return keys.capture();
  }

  static SessionTable read(DataInputStream in) throws IOException {
    SessionTable table = new SessionTable();
    for (int count = in.readInt(); count > 0; count--) {
      long id = in.readLong();
      String key = in.readUTF();
      long commandHash = in.readLong();
      Session session = new Session(id, in.readLong(), in.readLong());
      session.unanswered = in.readLong();
      for (int answers = in.readInt(); answers > 0; answers--) {
        long number = in.readLong();
        long index = in.readLong();
        int length = in.readInt();
        Answer answer = new Answer(index, length < 0 ? null : in.readNBytes(length));
        session.answers.put(number, answer);
        session.bytes += answer.bytes();
      }
      if (key.isEmpty()) {
        table.add(session);
      } else {
        byte[] result = session.answers.answerAt(0).result();
        table.keys.add(key, session.endNanos, new KeyTable.First(id, commandHash, result));
      }
    }
    return table;
  }
}
