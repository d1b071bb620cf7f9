package io.pekkoraft.linearizability;

import io.pekkoraft.testkit.linearizability.History;
import io.pekkoraft.testkit.linearizability.KeyValueReply;
import io.pekkoraft.testkit.linearizability.KeyValueRequest;
import io.pekkoraft.testkit.linearizability.KeyValueSpecification;
import io.pekkoraft.testkit.linearizability.LinearizabilityChecker;
import io.pekkoraft.testkit.linearizability.RotatingKeys;
import io.pekkoraft.testkit.linearizability.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Records key-value operations and checks their linearizability. Each key is used for a limited
 * number of operations. When the last of them ends, the key's history is checked and discarded, so
 * that a test can run for hours. Thread-safe.
 */
final class CheckedKeys {
  private static final int OPERATIONS_OF_A_KEY = 300;
  private static final int OPEN_OF_A_KEY = 8;

  private final RotatingKeys keys;
  private final Map<String, KeyHistory> open = new HashMap<>();
  private final List<String> violations = new ArrayList<>();
  private long operations;
  private long acknowledged;
  private long unknownOutcomes;
  private long unknownVerdicts;
  private long localReads;
  private long acknowledgedNanos = System.nanoTime();
  private long longestPauseNanos;

  private static final class KeyHistory {
    final History<KeyValueRequest, KeyValueReply> history = new History<>();

    /** The acknowledged writes, by log index. */
    final TreeMap<Long, Written> writes = new TreeMap<>();

    final List<KeyValueHttp.Local> reads = new ArrayList<>();
    int pending;
  }

  private record Written(@Nullable String value) {}

  /**
   * @param clients the number of sequential clients; about three share each key
   */
  CheckedKeys(int clients) {
    this.keys = new RotatingKeys("k", 1 + clients / 3, OPERATIONS_OF_A_KEY, OPEN_OF_A_KEY);
  }

  /** An operation of one client. */
  final class Started {
    final KeyValueRequest request;
    private final KeyHistory key;
    private final History.Call<KeyValueRequest, KeyValueReply> call;

    private Started(String client, KeyValueRequest request, KeyHistory key) {
      this.request = request;
      this.key = key;
      this.call = key.history.invoke(client, request);
    }

    void ended(KeyValueHttp.Answer answer) {
      synchronized (CheckedKeys.this) {
        KeyValueReply reply = answer.reply();
        if (reply != null) {
          call.returned(reply);
          acknowledged++;
          notePause();
          if (!(request instanceof KeyValueRequest.Get)) {
            key.writes.put(
                answer.index(),
                new Written(request instanceof KeyValueRequest.Put put ? put.value() : null));
          }
        } else if (answer.certain()) {
          call.failed();
        } else {
          unknownOutcomes++;
        }
        if (answer.certain()) {
          keys.ended(request.key());
        }
        operations++;
        key.pending--;
      }
    }

    /** Records the result of a local read of this operation's key. */
    void shown(KeyValueHttp.Local local) {
      synchronized (CheckedKeys.this) {
        key.reads.add(local);
        localReads++;
      }
    }
  }

  /**
   * @param request creates the request for the chosen key
   */
  Started start(String client, int random, Function<String, KeyValueRequest> request) {
    Started started;
    List<KeyHistory> done;
    synchronized (this) {
      String key = keys.take(random);
      KeyHistory one = open.computeIfAbsent(key, any -> new KeyHistory());
      one.pending++;
      started = new Started(client, request.apply(key), one);
      done = takeDone(keys.present());
    }
    done.forEach(this::check);
    return started;
  }

  /** Checks the remaining keys. Call after all clients have stopped. */
  void checkAll() {
    List<KeyHistory> done;
    synchronized (this) {
      done = takeDone(List.of());
    }
    done.forEach(this::check);
  }

  private List<KeyHistory> takeDone(List<String> inUse) {
    List<KeyHistory> done = new ArrayList<>();
    Iterator<Map.Entry<String, KeyHistory>> entries = open.entrySet().iterator();
    while (entries.hasNext()) {
      Map.Entry<String, KeyHistory> entry = entries.next();
      if (!inUse.contains(entry.getKey()) && entry.getValue().pending == 0) {
        done.add(entry.getValue());
        entries.remove();
      }
    }
    return done;
  }

  private void check(KeyHistory key) {
    Verdict verdict = new LinearizabilityChecker<>(new KeyValueSpecification()).check(key.history);
    synchronized (this) {
      if (verdict instanceof Verdict.NotLinearizable not) {
        violations.add(not.explanation());
      } else if (verdict instanceof Verdict.Unknown unknown) {
        violations.add(unknown.reason());
        unknownVerdicts++;
      }
      key.reads.forEach(read -> checkLocal(key, read));
    }
  }

  /** A local read must reflect all writes up to the applied index that it reports. */
  private void checkLocal(KeyHistory key, KeyValueHttp.Local read) {
    Map.Entry<Long, Written> newest = key.writes.floorEntry(read.appliedIndex());
    if (newest == null || read.value() == null) {
      return; // A deletion with an unknown outcome has no index to compare with.
    }
    for (Map.Entry<Long, Written> write : key.writes.headMap(newest.getKey()).entrySet()) {
      if (read.value().equals(write.getValue().value())) {
        violations.add(
            "a local read as of index "
                + read.appliedIndex()
                + " showed what was written at index "
                + write.getKey()
                + ", not the later write "
                + newest);
      }
    }
  }

  synchronized List<String> violations() {
    return List.copyOf(violations);
  }

  synchronized void violated(String what) {
    violations.add(what);
  }

  synchronized long operations() {
    return operations;
  }

  synchronized long acknowledged() {
    return acknowledged;
  }

  private void notePause() {
    long now = System.nanoTime();
    longestPauseNanos = Math.max(longestPauseNanos, now - acknowledgedNanos);
    acknowledgedNanos = now;
  }

  /** Returns the longest time without an acknowledged operation since the previous call. */
  synchronized long longestPauseNanos() {
    notePause();
    long longest = longestPauseNanos;
    longestPauseNanos = 0;
    return longest;
  }

  synchronized long unknownOutcomes() {
    return unknownOutcomes;
  }

  synchronized long unknownVerdicts() {
    return unknownVerdicts;
  }

  synchronized long localReads() {
    return localReads;
  }

  long keys() {
    return keys.made();
  }
}
