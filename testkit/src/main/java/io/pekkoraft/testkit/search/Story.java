package io.pekkoraft.testkit.search;

import io.pekkoraft.api.RaftStatus;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A timeline for a failure report. It lists a test's steps, its requests and the members' role
 * changes, and is shortened to fit on one screen.
 */
public final class Story {
  public static final String WAITED = "The test waited ";

  /** The outcome of a message that expects no reply. */
  public static final Object NO_REPLY = new Object();

  /** The outcome of a request that has failed without an exception. */
  public static final class NotDone extends Exception {
    private static final long serialVersionUID = 1L;

    public NotDone(Object outcome) {
      super(String.valueOf(outcome), null, false, false);
    }
  }

  private static final int SHOWN = 24;
  private static final int OPENING = 8;
  private static final int REQUESTS = 10;
  private static final int KEPT = 500;
  private static final int WIDTH = 110;

  /** The kinds of lines, in the order in which a long story omits them. */
  private enum Kind {
    DETAIL,
    EVENT,
    STEP
  }

  private record Line(long position, long nanos, Kind kind, String text) {}

  private final LongSupplier clock;
  private final List<Line> lines = new ArrayList<>();
  private final RequestLines requests = new RequestLines();
  private long count;
  private String mark = "";
  private @Nullable String leader;
  private boolean reportedSeparately;

  public Story(LongSupplier nowNanos) {
    this.clock = nowNanos;
  }

  long nowNanos() {
    return clock.getAsLong();
  }

  /** Returns the winner of the latest election, or null before the first. */
  @Nullable String leader() {
    return leader;
  }

  /** Adds an action of the test, or a fault. */
  public void step(String text) {
    requests.faultAt(nowNanos());
    add(Kind.STEP, text + mark);
    mark = "";
  }

  /** Adds a step that causes no trouble itself, such as the end of a fault. */
  void calmStep(String text) {
    add(Kind.STEP, text);
  }

  /**
   * Sets a text that will be appended to the next step. The text tells apart messages of the same
   * kind between the same two members.
   */
  void markNextStep(String text) {
    mark = text;
  }

  /**
   * Adds a request of a client. Both suppliers are called only later, and must not change the run.
   *
   * @param outcome returns the reply, a {@link Throwable} if the request has failed, or null while
   *     there is no answer
   */
  public void request(Supplier<String> what, Supplier<@Nullable Object> outcome) {
    requests.add(new RequestLines.Request(count++, nowNanos(), what, outcome));
  }

  /** Adds a request whose outcome is that of a stage. */
  public void request(Supplier<String> what, CompletableFuture<?> reply) {
    request(what, () -> outcome(reply));
  }

  private static @Nullable Object outcome(CompletableFuture<?> reply) {
    try {
      return reply.isDone() ? Objects.requireNonNullElse(reply.join(), "null") : null;
    } catch (CompletionException | CancellationException failure) {
      return failure;
    }
  }

  /** Returns whether a request has been added at the present instant. */
  public boolean hasJustRequested() {
    return requests.hasOneAt(nowNanos());
  }

  /** Adds a consequence of the steps. */
  public void event(String text) {
    add(Kind.EVENT, text);
  }

  /** Appends words to the last line. */
  void extend(String words) {
    Line last = lines.remove(lines.size() - 1);
    lines.add(new Line(last.position(), last.nanos(), last.kind(), cut(last.text() + " " + words)));
  }

  /**
   * @param group the name of the group, or an empty string if the test can have only one group
   */
  public void roleChanged(
      String member, String group, RaftStatus.Role from, RaftStatus.Role to, long term) {
    if (to == RaftStatus.Role.LEADER) {
      leader = member;
    }
    // Role changes before the first leader is elected are omitted, because they are the same in
    // every test.
    if (to == RaftStatus.Role.FAILED
        || (leader != null && from != to && from != RaftStatus.Role.RECOVERING)) {
      String role = to.name().toLowerCase(Locale.ROOT).replace('_', '-');
      add(
          to == RaftStatus.Role.LEADER || from == RaftStatus.Role.LEADER ? Kind.EVENT : Kind.DETAIL,
          member
              + (to == RaftStatus.Role.FAILED ? " has " : " becomes ")
              + role
              + " in term "
              + term
              + (group.isEmpty() ? "" : " of " + group));
    }
  }

  private void add(Kind kind, String text) {
    lines.add(new Line(count++, nowNanos(), kind, cut(text)));
    if (lines.size() > KEPT) {
      shorten(lines);
    }
  }

  private static String cut(String text) {
    return text.length() > WIDTH ? text.substring(0, WIDTH) + "..." : text;
  }

  /** Omits the least important lines first. The first steps and the last lines always stay. */
  private static void shorten(List<Line> lines) {
    for (Kind kind : Kind.values()) {
      int index = kind == Kind.STEP ? OPENING : 0;
      while (lines.size() > SHOWN && index < lines.size() - OPENING / 2) {
        if (lines.get(index).kind() == kind) {
          lines.remove(index);
        } else {
          index++;
        }
      }
    }
  }

  void reportSeparately() {
    reportedSeparately = true;
  }

  /** Returns whether a JUnit extension reports this run, so that its exceptions can be brief. */
  public boolean isReportedSeparately() {
    return reportedSeparately;
  }

  /** Returns the story under a heading, or an empty string if nothing has happened. */
  public String text() {
    if (count == 0) {
      return "";
    }
    List<Line> shown = new ArrayList<>(lines);
    shorten(shown);
    for (RequestLines.Request request :
        requests.mostTelling(Math.max(REQUESTS, SHOWN - shown.size()))) {
      shown.add(new Line(request.position(), request.nanos(), Kind.STEP, request.text()));
    }
    shown.sort(Comparator.comparingLong(Line::position));
    StringBuilder text = new StringBuilder("Steps and changes of role");
    text.append(shown.size() < count ? " (" + shown.size() + " of " + count + "):\n" : ":\n");
    for (Line line : shown) {
      text.append(String.format(Locale.ROOT, "%9.3f s  ", line.nanos() / 1e9));
      text.append(line.kind() == Kind.STEP ? "" : "    ")
          .append(line.text().replace('\n', ' '))
          .append('\n');
    }
    return text.toString();
  }

  /** Formats a duration in seconds, without rounding it. */
  public static String seconds(long nanos) {
    return BigDecimal.valueOf(nanos, 9).stripTrailingZeros().toPlainString() + " s";
  }

  /** Returns the sentence that reports an unsuccessful wait. */
  public static String waitedInVain(String what, Duration limit) {
    return WAITED + seconds(limit.toNanos()) + " for \"" + what + "\", but that did not happen.";
  }
}
