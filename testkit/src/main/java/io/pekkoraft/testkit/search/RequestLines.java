package io.pekkoraft.testkit.search;

import io.pekkoraft.callback.Completions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a {@link Story}. A test may send thousands, so only the most telling are kept:
 * the last ones, and those around a fault, above all if they have not succeeded. The classes of the
 * replies share the places evenly, so that a poll does not push out all other requests.
 */
final class RequestLines {
  private static final int KEPT = 32;
  private static final int LAST = 2;
  private static final int FAULTS = 8;
  private static final int WIDTH = 80;

  /**
   * @param position the number of lines that the story had before this one
   */
  record Request(
      long position, long nanos, Supplier<String> what, Supplier<@Nullable Object> outcome) {

    boolean hasSucceeded() {
      Object result = outcome.get();
      return result != null && !(result instanceof Throwable);
    }

    /** Returns the class of the reply. The text must not be read while the run goes on. */
    Class<?> kind() {
      Object result = outcome.get();
      return result == null ? Void.class : result.getClass();
    }

    String text() {
      Object result = outcome.get();
      return shortened(what)
          + (Story.NO_REPLY.equals(result) ? "" : " => " + shortened(() -> words(result)));
    }
  }

  private final List<Request> requests = new ArrayList<>();
  private final Deque<Long> faults = new ArrayDeque<>();

  void add(Request request) {
    requests.add(request);
    if (requests.size() > 2 * KEPT) {
      List<Request> kept = mostTelling(KEPT, KEPT / 2);
      requests.clear();
      requests.addAll(kept);
    }
  }

  void faultAt(long nanos) {
    faults.addLast(nanos);
    if (faults.size() > FAULTS) {
      faults.removeFirst();
    }
  }

  boolean hasOneAt(long nanos) {
    return !requests.isEmpty() && requests.get(requests.size() - 1).nanos() == nanos;
  }

  /** Returns at most {@code count} requests, in the order of sending. */
  List<Request> mostTelling(int count) {
    return mostTelling(count, LAST);
  }

  private List<Request> mostTelling(int count, int last) {
    if (requests.size() <= count) {
      return List.copyOf(requests);
    }
    int split = requests.size() - last;
    List<Request> near = new ArrayList<>(requests.subList(0, split));
    near.sort(Comparator.comparingLong(this::distance));
    // Some places go to failed requests, and the others to whatever is nearest to a fault.
    List<Request> kept = new ArrayList<>(requests.subList(split, requests.size()));
    near.stream().filter(one -> !one.hasSucceeded()).limit((count - last) / 2).forEach(kept::add);
    near.removeAll(kept);
    kept.addAll(inTurns(near).subList(0, count - kept.size()));
    kept.sort(Comparator.comparingLong(Request::position));
    return kept;
  }

  /** Returns the first request of each kind, then the second of each kind, and so on. */
  private static List<Request> inTurns(List<Request> requests) {
    record Turn(int number, Request request) {}
    Map<Class<?>, Integer> counts = new HashMap<>();
    List<Turn> turns = new ArrayList<>();
    for (Request request : requests) {
      turns.add(new Turn(counts.merge(request.kind(), 1, Integer::sum), request));
    }
    return turns.stream().sorted(Comparator.comparingInt(Turn::number)).map(Turn::request).toList();
  }

  /**
   * Returns the time from a request to the nearest fault. Without a fault, the newest is nearest.
   */
  private long distance(Request request) {
    return faults.stream()
        .mapToLong(fault -> Math.abs(fault - request.nanos()))
        .min()
        .orElse(-request.position());
  }

  private static String words(@Nullable Object result) {
    if (result instanceof Throwable thrown) {
      Throwable failure = Completions.cause(thrown);
      return failure instanceof Story.NotDone
          ? String.valueOf(failure.getMessage())
          : failure.getClass().getSimpleName() + ": " + failure.getMessage();
    }
    return result == null ? "no answer" : String.valueOf(result);
  }

  /** Leaves out the addresses of actors, and survives a {@code toString} that throws. */
  private static String shortened(Supplier<String> text) {
    try {
      String line =
          text.get()
              .replaceAll(
                  "(?s)(AskTimeoutException|TimeoutException): Ask timed out.*", "timed out")
              .replaceAll("Actor\\[pekko://[^\\]]*\\]", "...");
      return line.length() > WIDTH ? line.substring(0, WIDTH) + "..." : line;
    } catch (RuntimeException e) {
      return "(toString has thrown " + e.getClass().getSimpleName() + ")";
    }
  }
}
