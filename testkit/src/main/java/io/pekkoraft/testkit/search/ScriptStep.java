package io.pekkoraft.testkit.search;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One line of a regression test: a fault such as {@code at 3 s for 15 s: isolate a}, or a step of a
 * delivery order such as {@code deliver Heartbeat a->b}.
 *
 * @param atNanos the start of a fault, measured from the moment when the test begins to inject
 *     faults, or {@link #NONE} for a step of a delivery order
 * @param forNanos the length of a fault, or {@link #NONE} if it lasts until all faults end
 * @param words the members, links and {@code name=value} pairs that follow the verb
 */
public record ScriptStep(long atNanos, long forNanos, String verb, List<String> words) {
  static final long NONE = -1;
  static final String ARROW = "->";
  private static final String SECONDS = "(\\d{1,9}(?:\\.\\d{1,9})?) s";
  private static final Pattern TIMED =
      Pattern.compile("at " + SECONDS + "(?: for " + SECONDS + ")?: (.+)");

  static List<ScriptStep> parseAll(String text) {
    return text.lines().filter(line -> !line.isBlank()).map(ScriptStep::parse).toList();
  }

  static ScriptStep parse(String line) {
    String plain = line.strip().replaceAll("\\s+", " ");
    Matcher times = TIMED.matcher(plain);
    boolean timed = times.matches();
    List<String> words = List.of((timed ? times.group(3) : plain).split(" ", -1));
    return new ScriptStep(
        timed ? nanos(times.group(1)) : NONE,
        timed ? nanos(times.group(2)) : NONE,
        words.get(0),
        words.subList(1, words.size()));
  }

  private static long nanos(@Nullable String seconds) {
    return seconds == null ? NONE : new BigDecimal(seconds).movePointRight(9).longValueExact();
  }

  ScriptStep during(long at, long length) {
    return new ScriptStep(at, length, verb, words);
  }

  ScriptStep with(List<String> others) {
    return new ScriptStep(atNanos, forNanos, verb, others);
  }

  List<String> targets() {
    return words.stream().filter(word -> !word.contains("=")).toList();
  }

  List<String> values() {
    return words.stream().filter(word -> word.contains("=")).toList();
  }

  ScriptStep withTargets(List<String> targets) {
    return with(Stream.concat(targets.stream(), values().stream()).toList());
  }

  /** Returns the value of a {@code name=value} pair. */
  public String value(String name) {
    return words.stream()
        .filter(word -> word.startsWith(name + "="))
        .map(word -> word.substring(name.length() + 1))
        .findFirst()
        .orElseThrow(() -> invalid("needs a value for " + name + ", as in " + name + "=1"));
  }

  public long whole(String name) {
    return number(name).longValue();
  }

  public double fraction(String name) {
    return Double.parseDouble(number(name).toString());
  }

  private BigDecimal number(String name) {
    try {
      return new BigDecimal(value(name));
    } catch (NumberFormatException e) {
      throw invalid("needs a number for " + name);
    }
  }

  /**
   * Replaces each member name that occurs in {@code from} with the name at the same index in {@code
   * to}.
   */
  ScriptStep renamed(List<String> from, List<String> to) {
    if (verb.equals(OrderDelivery.RUN)) {
      return this; // the name of an action is free text
    }
    List<String> renamed = new ArrayList<>();
    for (String word : words) {
      renamed.add(
          ends(word).stream()
              .map(name -> from.contains(name) ? to.get(from.indexOf(name)) : name)
              .collect(Collectors.joining(ARROW)));
    }
    return with(renamed);
  }

  /** Returns both members of a link, or the word itself if it is not a link. */
  static List<String> ends(String word) {
    return List.of(word.split(ARROW, -1));
  }

  IllegalArgumentException invalid(String problem) {
    return new IllegalArgumentException("the step \"" + this + "\" " + problem);
  }

  /** Returns the step without its times. */
  String action() {
    return (verb + " " + String.join(" ", words)).strip();
  }

  @Override
  public String toString() {
    String length = forNanos == NONE ? "" : " for " + Story.seconds(forNanos);
    return atNanos == NONE ? action() : "at " + Story.seconds(atNanos) + length + ": " + action();
  }
}
