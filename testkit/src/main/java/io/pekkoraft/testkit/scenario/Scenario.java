package io.pekkoraft.testkit.scenario;

import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.engine.Simulator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A parsed scenario. Its text has a setup, followed by one step per line. The expected trace
 * follows each step, in lines that begin with {@code >}. {@code docs/scenarios.md} describes the
 * language.
 */
@InternalApi
public final class Scenario {
  private static final String TRACE = ">";
  private static final Pattern BLANKS = Pattern.compile("\\h+");
  private static final int MAX_DEPTH = 3;

  /** Some editors put this mark at the start of a file. */
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  /**
   * A line of the scenario that is not part of the expected trace. Its step is null if the line
   * does not run by itself, like a comment, a setup line or a line inside a {@code repeat}.
   */
  private record Line(int number, String text, @Nullable Step step) {}

  private final String file;
  private final String text;
  private final ScenarioNames names = new ScenarioNames();
  private final MemberArguments members = new MemberArguments(names);
  private final Setup setup = new Setup(names, members);
  private final Verbs verbs;
  private final RaftTestKit kit;
  private final List<Line> lines = new ArrayList<>();

  private Scenario(String file, String text, RaftTestKit kit) {
    this.file = file;
    this.text = text.replaceAll("\r*\n|\r", "\n").replaceAll("(?m)^" + BYTE_ORDER_MARK, "");
    this.kit = kit;
    this.verbs = new Verbs(names, members, kit.definition());
    read();
  }

  /**
   * @param file the file name for error messages
   * @throws ScenarioSyntaxException if the text cannot be parsed
   */
  public static Scenario parse(String file, String text) {
    return new Scenario(file, text, RaftTestKit.protocol());
  }

  /**
   * @throws ScenarioSyntaxException if the text cannot be parsed
   * @throws UncheckedIOException if there is no such file, or it is not saved as UTF-8 or UTF-16
   */
  public static Scenario parse(Path file) {
    return parse(file, RaftTestKit.protocol());
  }

  /** Like {@link #parse(Path)}, for a scenario that runs the given kit's replicated state. */
  static Scenario parse(Path file, RaftTestKit kit) {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
      char mark = bytes.limit() < 2 ? 0 : bytes.getChar(0);
      Charset charset =
          mark == 0xFEFF || mark == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
      return new Scenario(file.toString(), charset.newDecoder().decode(bytes).toString(), kit);
    } catch (CharacterCodingException e) {
      throw new UncheckedIOException(file + " is not saved as UTF-8", e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public String file() {
    return file;
  }

  /** Returns the whole text, including the expected trace, with Unix line endings. */
  public String text() {
    return text;
  }

  /**
   * Returns the ids of the test cases that the scenario says it covers, such as E02. They are
   * listed on its {@code covers} lines.
   */
  public List<String> covers() {
    return List.copyOf(setup.covers());
  }

  Setup setup() {
    return setup;
  }

  // --- reading

  private void read() {
    Deque<List<Step>> blocks = new ArrayDeque<>();
    Deque<Long> times = new ArrayDeque<>();
    boolean begun = false;
    boolean hasSteps = false;
    int number = 0;
    for (String line : text.split("\n", -1)) {
      number++;
      if (plain(line).startsWith(TRACE)) {
        continue;
      }
      Words words = new Words(file, number, line);
      if (words.isAtEnd()) {
        lines.add(new Line(number, line, null));
      } else if (words.skip("repeat")) {
        begun = true;
        if (blocks.size() == MAX_DEPTH) {
          throw words.error("at most " + MAX_DEPTH + " nested repeats");
        }
        times.push(words.number("how many times"));
        words.expectEnd();
        blocks.push(new ArrayList<>());
        lines.add(new Line(number, line, null));
      } else if (words.skip("end")) {
        if (blocks.isEmpty()) {
          throw words.error("a 'repeat' before 'end'");
        }
        words.expectEnd();
        add(blocks, number, line, repeat(times.pop(), blocks.pop()));
      } else {
        Step step = readLine(words, begun);
        begun |= step != null;
        hasSteps |= step != null;
        add(blocks, number, line, step);
      }
    }
    if (!blocks.isEmpty()) {
      throw new ScenarioSyntaxException(file, number, "'end'", "the end of the file");
    }
    if (!hasSteps) {
      throw new ScenarioSyntaxException(
          file, number, "at least one step, such as 'formed'", "the end of the file");
    }
  }

  /** Returns a line without its indentation, and with one space between its words. */
  static String plain(String line) {
    return BLANKS.matcher(line).replaceAll(" ").strip();
  }

  static boolean isBlankOrComment(String line) {
    String plain = plain(line);
    return plain.isEmpty() || plain.startsWith("#");
  }

  /** Parses a line, and returns null if it belongs to the setup. */
  private @Nullable Step readLine(Words words, boolean begun) {
    try {
      return readStep(words, begun);
    } catch (ScenarioSyntaxException e) {
      throw e;
    } catch (IllegalArgumentException e) {
      throw words.refused(e);
    }
  }

  private @Nullable Step readStep(Words words, boolean begun) {
    Words again = words.copy();
    Step step = verbs.read(words);
    if (step == null) {
      String verb = again.peek();
      if (!setup.read(again)) {
        throw words.error("a step, or a line of the setup");
      }
      if (begun) {
        throw words.error("'" + verb + "' before the first step");
      }
      again.expectEnd();
      return null;
    }
    words.expectEnd();
    return step;
  }

  private void add(Deque<List<Step>> blocks, int number, String line, @Nullable Step step) {
    List<Step> block = blocks.peek();
    if (block != null && step != null) {
      block.add(located(number, line, step));
      lines.add(new Line(number, line, null));
    } else {
      lines.add(new Line(number, line, step == null ? null : located(number, line, step)));
    }
  }

  private static Step repeat(long times, List<Step> block) {
    return run -> {
      for (long i = 0; i < times; i++) {
        block.forEach(step -> step.run(run));
      }
    };
  }

  /** Wraps a step so that its failures name the file and the line. */
  private Step located(int number, String line, Step step) {
    return run -> {
      try {
        step.run(run);
      } catch (ScenarioFailure e) {
        throw e;
      } catch (AssertionError
          | IllegalStateException
          | IllegalArgumentException
          | ArithmeticException e) {
        throw new ScenarioFailure(file + ":" + number + ": " + line.strip(), e);
      }
    };
  }

  // --- playing

  /**
   * Runs the scenario once.
   *
   * @param seed the seed for random choices, or 0 to use fixed values in place of random ones
   * @param replay the command that repeats the run
   * @param made receives the simulator before the members start
   */
  ScenarioResult play(long seed, String replay, Consumer<Simulator> made) {
    Stage stage = setup.open(kit, seed, replay, made);
    Run run = new Run(stage, seed == 0);
    ScenarioStory story = new ScenarioStory();
    stage.simulation().listen(story);
    StringBuilder out = new StringBuilder(text.length() * 2);
    ScenarioFailure failure = null;
    for (Line line : lines) {
      out.append(line.text()).append('\n');
      if (failure == null && !isBlankOrComment(line.text())) {
        story.step(line.number(), line.text());
      }
      Step step = line.step();
      if (step == null || failure != null) {
        continue;
      }
      try {
        step.run(run);
      } catch (ScenarioFailure e) {
        failure = e;
      }
      List<String> events = run.drainTrace();
      story.events(events);
      events.forEach(told -> out.append(TRACE).append(' ').append(told).append('\n'));
    }
    if (failure == null) {
      try {
        stage.cluster().finish();
      } catch (AssertionError e) {
        failure = new ScenarioFailure(file + ": after the last step", e);
      }
    }
    out.setLength(out.length() - 1); // remove the line break that the loop added at the end
    return new ScenarioResult(
        out.toString(), failure == null ? null : story.report(failure, run, seed, replay));
  }
}
