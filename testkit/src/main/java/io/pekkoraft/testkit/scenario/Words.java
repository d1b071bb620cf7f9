package io.pekkoraft.testkit.scenario;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The words of one line of a scenario file, read from left to right. */
final class Words {
  private static final Pattern WORD =
      Pattern.compile(
          String.join(
              "|",
              "->|<=|>=|!=|[|(),=<>+%:\\[\\]{}-]",
              "\\d+(?:ms|s|\\.\\d+)?(?![A-Za-z0-9.])",
              "\\p{L}[\\p{L}0-9_]*(?:[.-][\\p{L}0-9_]+)*",
              "\"(?:[^\"\\\\]|\\\\.)*+\""));
  private static final Pattern DURATION = Pattern.compile("(\\d+)(ms|s)");

  /** The limit of a line, so that no nested condition, sum or value overflows the stack. */
  private static final int MAX_WORDS = 2_000;

  /** The limit of a duration, so that the virtual time can still count it in nanoseconds. */
  private static final long MAX_SECONDS = 1_000_000_000;

  private final String file;
  private final int line;
  private final String text;
  private final List<String> words = new ArrayList<>();
  private final List<Integer> starts = new ArrayList<>();
  private int next;

  /**
   * @param text the line, which may end with a comment
   */
  Words(String file, int line, String text) {
    this.file = file;
    this.line = line;
    this.text = text;
    Matcher matcher = WORD.matcher(text);
    int at = 0;
    while (at < text.length() && text.charAt(at) != '#') {
      char c = text.charAt(at);
      if (Character.isWhitespace(c) || Character.isSpaceChar(c)) { // includes non-breaking spaces
        at++;
      } else if (matcher.find(at) && matcher.start() == at) {
        words.add(matcher.group());
        starts.add(at);
        at = matcher.end();
      } else {
        throw new ScenarioSyntaxException(
            file,
            line,
            "a word, a number or a duration such as 300ms, or a \"text\" in straight double quotes",
            text.substring(at));
      }
    }
    if (words.size() > MAX_WORDS) {
      throw new ScenarioSyntaxException(
          file, line, "at most " + MAX_WORDS + " words and signs", String.valueOf(words.size()));
    }
  }

  private Words(Words other) {
    this.file = other.file;
    this.line = other.line;
    this.words.addAll(other.words);
    this.text = other.text;
    this.starts.addAll(other.starts);
    this.next = other.next;
  }

  /** Returns an independent cursor, for looking ahead. */
  Words copy() {
    return new Words(this);
  }

  /** Returns the text that was read since the given copy was made. */
  String since(Words earlier) {
    return text.substring(
        starts.get(earlier.next), starts.get(next - 1) + words.get(next - 1).length());
  }

  boolean isAtEnd() {
    return next == words.size();
  }

  boolean nextIs(String word) {
    return !isAtEnd() && words.get(next).equals(word);
  }

  boolean nextIsWord() {
    return !isAtEnd() && Character.isLetter(words.get(next).charAt(0));
  }

  boolean nextIsDuration() {
    return !isAtEnd() && DURATION.matcher(words.get(next)).matches();
  }

  boolean nextIsNumber() {
    return peek().matches("\\d+");
  }

  String peek() {
    return isAtEnd() ? "" : words.get(next);
  }

  /** The word after the next one; empty if there is none. */
  String peekSecond() {
    return next + 1 < words.size() ? words.get(next + 1) : "";
  }

  /** Consumes the next word if it equals the given one, and returns whether it did. */
  boolean skip(String word) {
    boolean is = nextIs(word);
    if (is) {
      next++;
    }
    return is;
  }

  /** Consumes the given sequence of words if it comes next, and returns whether it did. */
  boolean skipAll(String... expected) {
    for (int i = 0; i < expected.length; i++) {
      if (next + i >= words.size() || !words.get(next + i).equals(expected[i])) {
        return false;
      }
    }
    next += expected.length;
    return true;
  }

  void expect(String... expected) {
    for (String word : expected) {
      if (!skip(word)) {
        throw error("'" + word + "'");
      }
    }
  }

  void expectEnd() {
    if (!isAtEnd()) {
      throw error("the end of the line");
    }
  }

  String word(String what) {
    if (!nextIsWord()) {
      throw error(what);
    }
    return words.get(next++);
  }

  long number(String what) {
    return numberUpTo(Long.MAX_VALUE, what);
  }

  long numberUpTo(long max, String what) {
    if (!nextIsNumber()) {
      throw error(what);
    }
    if (exceeds(peek(), max)) {
      throw error(what + ", at most " + max);
    }
    return Long.parseLong(words.get(next++));
  }

  private static boolean exceeds(String digits, long max) {
    return new BigInteger(digits).compareTo(BigInteger.valueOf(max)) > 0;
  }

  /** Consumes a text in double quotes, and translates the Java escape sequences in it. */
  String quoted() {
    if (!peek().startsWith("\"")) {
      throw error("a text in double quotes");
    }
    String word = words.get(next++);
    return word.substring(1, word.length() - 1).translateEscapes();
  }

  /** Quotes and escapes a text, so that {@link #quoted} can read it back. */
  static String quote(String text) {
    return '"'
        + text.replace("\\", "\\\\")
            .replace("\"", "\\\"")
            .replace("\n", "\\n")
            .replace("\r", "\\r")
            .replace("\t", "\\t")
        + '"';
  }

  Duration duration() {
    Matcher matcher = DURATION.matcher(peek());
    if (!matcher.matches()) {
      throw error("a duration such as 300ms or 10s");
    }
    boolean inSeconds = matcher.group(2).equals("s");
    if (exceeds(matcher.group(1), inSeconds ? MAX_SECONDS : MAX_SECONDS * 1000)) {
      throw error("a duration of at most " + MAX_SECONDS + "s");
    }
    next++;
    long amount = Long.parseLong(matcher.group(1));
    return inSeconds ? Duration.ofSeconds(amount) : Duration.ofMillis(amount);
  }

  /** Returns the error for a line that is well-formed but has an invalid value. */
  ScenarioSyntaxException refused(IllegalArgumentException why) {
    return new ScenarioSyntaxException(file, line, why);
  }

  ScenarioSyntaxException error(String expected) {
    String found = isAtEnd() ? "the end of the line" : "'" + words.get(next) + "'";
    return new ScenarioSyntaxException(file, line, expected, found);
  }
}
