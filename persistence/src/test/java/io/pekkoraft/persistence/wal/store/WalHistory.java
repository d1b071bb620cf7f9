package io.pekkoraft.persistence.wal.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.persistence.wal.format.EventRecord;
import io.pekkoraft.persistence.wal.format.Payload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records when each request was submitted and confirmed. The writer handles requests in order, so a
 * recovered log must equal a prefix of the submitted requests that includes all confirmed ones.
 */
final class WalHistory {
  private final IntSupplier clock;
  private final List<Request> requests = new ArrayList<>();
  private final TreeSet<String> ids = new TreeSet<>();
  private boolean latched;
  private boolean failed;

  /** A write, or a deletion if {@code texts} is empty. */
  private static final class Request {
    private final String id;
    private final List<String> texts;
    private final long sequenceNr;
    private final int submitted;
    private int confirmed = Integer.MAX_VALUE;

    Request(String id, List<String> texts, long sequenceNr, int submitted) {
      this.id = id;
      this.texts = texts;
      this.sequenceNr = sequenceNr;
      this.submitted = submitted;
    }
  }

  /** The expected state of one id. */
  private static final class Model {
    private long highest;
    private final TreeMap<Long, String> events = new TreeMap<>();

    boolean take(Request request) {
      if (request.texts.isEmpty()) {
        long to = Math.min(request.sequenceNr, highest);
        events.headMap(to, true).clear();
        return true;
      }
      if (request.sequenceNr <= highest) {
        return false;
      }
      long number = request.sequenceNr;
      for (String text : request.texts) {
        events.put(number, number + " " + text);
        highest = number++;
      }
      return true;
    }
  }

  /**
   * @param clock returns the current position in the trace of disk calls
   */
  WalHistory(IntSupplier clock) {
    this.clock = clock;
  }

  /** Submits a write of consecutive events. The store must reject a duplicate. */
  void write(WalStore store, String id, long first, List<String> texts) {
    List<EventRecord> events = new ArrayList<>();
    for (String text : texts) {
      Payload payload = Payload.of(42, "s", text.getBytes(UTF_8));
      long number = first + events.size();
      EventRecord event = EventRecord.of(id, number, 7, "m", "writer", payload, null);
      events.add(number % 3 == 0 ? event.tagged(List.of("third")) : event);
    }
    Request request = add(id, texts, first);
    store.write(events, failure -> confirm(request, failure));
  }

  void deleteTo(WalStore store, String id, long sequenceNr) {
    Request request = add(id, List.of(), sequenceNr);
    store.deleteTo(id, sequenceNr, failure -> confirm(request, failure));
  }

  private Request add(String id, List<String> texts, long sequenceNr) {
    ids.add(id);
    Request request = new Request(id, List.copyOf(texts), sequenceNr, clock.getAsInt());
    requests.add(request);
    return request;
  }

  private void confirm(Request request, @Nullable Throwable failure) {
    if (failure instanceof WalFullException) {
      requests.remove(request); // refused before any part of it was written
      return;
    }
    boolean answered = failure == null || failure instanceof DuplicateSequenceNumberException;
    assertThat(answered && latched).as("an answer after the store has failed").isFalse();
    if (answered) {
      request.confirmed = clock.getAsInt();
    }
  }

  /** Records that the store has failed, after which it must not confirm any request. */
  void latch() {
    latched = true;
    failed = true;
  }

  /** Returns whether the store has ever failed. */
  boolean hasFailed() {
    return failed;
  }

  /**
   * Records a restart. The requests that the recovered log contains count as confirmed from now on,
   * and all others are discarded.
   */
  void restarted(SteppedStore opened) throws IOException {
    int taken = verify(opened, clock.getAsInt());
    requests.subList(taken, requests.size()).clear();
    requests.forEach(request -> request.confirmed = Math.min(request.confirmed, clock.getAsInt()));
    latched = false;
  }

  /** Returns the highest submitted sequence number. */
  long highestAsked(String id) {
    return after(requests).getOrDefault(id, new Model()).highest;
  }

  /**
   * Returns the number of requests that were confirmed before a crash point, which is a position in
   * the trace of disk calls.
   */
  int confirmedAt(int crashPoint) {
    return (int) requests.stream().filter(request -> request.confirmed <= crashPoint).count();
  }

  private int submittedAt(int crashPoint) {
    return (int) requests.stream().filter(request -> request.submitted <= crashPoint).count();
  }

  private static Map<String, Model> after(Collection<Request> requests) {
    Map<String, Model> models = new TreeMap<>();
    requests.forEach(
        request -> models.computeIfAbsent(request.id, id -> new Model()).take(request));
    return models;
  }

  /**
   * Checks that a recovered log is in one of the states that are valid at the crash point.
   *
   * @return how many requests have taken effect
   */
  int verify(SteppedStore opened, int crashPoint) throws IOException {
    String found = describe(opened);
    List<String> possible = new ArrayList<>();
    int submitted = submittedAt(crashPoint);
    for (int count = confirmedAt(crashPoint); count <= submitted; count++) {
      String expected = describe(after(requests.subList(0, count)));
      if (expected.equals(found)) {
        return count;
      }
      possible.add(expected);
    }
    assertThat(found).as("a log at crash point %s", crashPoint).isIn(possible);
    return submitted;
  }

  /** Returns the observable state of a log as text. */
  String describe(SteppedStore opened) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String id : ids) {
      describe(id, opened.store().highest(id), opened.replay(id), text);
    }
    return text.toString();
  }

  private String describe(Map<String, Model> models) {
    StringBuilder text = new StringBuilder();
    for (String id : ids) {
      Model model = models.getOrDefault(id, new Model());
      describe(id, model.highest, model.events.values(), text);
    }
    return text.toString();
  }

  private static void describe(
      String id, long highest, Collection<String> events, StringBuilder text) {
    text.append(id).append(" up to ").append(highest).append('\n');
    events.forEach(event ->
        text.append("  ")
            .append(event, 0, Math.min(event.length(), 24))
            .append(" of ")
            .append(event.length())
            .append(" hash ")
            .append(event.hashCode())
            .append('\n'));
  }

  /** All ids that were written or deleted. */
  Collection<String> ids() {
    return ids;
  }
}
