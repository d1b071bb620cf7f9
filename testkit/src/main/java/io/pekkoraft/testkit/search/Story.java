package io.pekkoraft.testkit.search;

import io.pekkoraft.api.RaftStatus;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A timeline for a failure report. It lists a test's steps and the members' role changes, and is
 * shortened to fit on one screen.
 */
public final class Story {
  public static final String WAITED = "The test waited ";

  private static final int SHOWN = 24;
  private static final int OPENING = 8;
  private static final int LAST_REQUESTS = 6;
  private static final int KEPT = 500;
  private static final int WIDTH = 110;

  /** The kinds of lines, in the order in which a long story omits them. */
  private enum Kind {
    DETAIL,
    REQUEST,
    EVENT,
    STEP
  }

  private record Line(long nanos, Kind kind, String text) {}

  private final LongSupplier clock;
  private final List<Line> lines = new ArrayList<>();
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
    add(Kind.STEP, text + mark);
    mark = "";
  }

  /**
   * Sets a text that will be appended to the next step. The text tells apart messages of the same
   * kind between the same two members.
   */
  void markNextStep(String text) {
    mark = text;
  }

  /** Adds a request of a client. A test may send hundreds of them. */
  public void request(String text) {
    add(Kind.REQUEST, text);
  }

  /** Adds a consequence of the steps. */
  public void event(String text) {
    add(Kind.EVENT, text);
  }

  /** Appends words to the last line. */
  void extend(String words) {
    Line last = lines.remove(lines.size() - 1);
    count--;
    add(last.kind(), last.text() + " " + words);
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
    count++;
    lines.add(
        new Line(
            nowNanos(), kind, text.length() > WIDTH ? text.substring(0, WIDTH) + "..." : text));
    if (lines.size() > KEPT) {
      shorten(lines);
    }
  }

  /** Omits the least important lines first. The first steps and the last lines always stay. */
  private static void shorten(List<Line> lines) {
    if (lines.size() > SHOWN) {
      List<Line> requests = lines.stream().filter(line -> line.kind() == Kind.REQUEST).toList();
      requests.subList(0, Math.max(0, requests.size() - LAST_REQUESTS)).forEach(lines::remove);
    }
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
    if (lines.isEmpty()) {
      return "";
    }
    List<Line> shown = new ArrayList<>(lines);
    shorten(shown);
    StringBuilder text = new StringBuilder("Steps and changes of role");
    text.append(shown.size() < count ? " (" + shown.size() + " of " + count + "):\n" : ":\n");
    for (Line line : shown) {
      text.append(String.format(Locale.ROOT, "%9.3f s  ", line.nanos() / 1e9));
      text.append(line.kind() == Kind.STEP || line.kind() == Kind.REQUEST ? "" : "    ")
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
