package io.pekkoraft.testkit.picture;

import io.pekkoraft.testkit.picture.Recording.Kind;
import io.pekkoraft.testkit.picture.Recording.Message;
import io.pekkoraft.testkit.picture.Recording.Operation;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Renders a {@link Recording} of a run as one self-contained HTML file, which needs no network and
 * no server. The same recording always gives the same bytes. The script {@code model.js} reads the
 * data that this class writes.
 *
 * @param title a description of the run
 * @param invariant the name of the violated invariant, or an empty string
 * @param what how the invariant was violated, or an empty string
 * @param replay the command that repeats the run, or an empty string
 */
@InternalApi
public record Page(String title, String invariant, String what, String replay) {
  private static final String[] SCRIPTS = {
    "model.js",
    "scale.js",
    "theme.js",
    "draw.js",
    "arrows.js",
    "overview.js",
    "panel.js",
    "controls.js",
    "legend.js",
    "main.js"
  };

  /**
   * Writes the file, and creates missing parent directories.
   *
   * @throws UncheckedIOException if the file cannot be written
   */
  public void write(Recording recording, Path file) {
    try {
      Path directory = file.toAbsolutePath().getParent();
      if (directory != null) {
        Files.createDirectories(directory);
      }
      Files.writeString(file, html(recording));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the HTML text of the file. */
  public String html(Recording recording) {
    StringBuilder scripts = new StringBuilder();
    for (String script : SCRIPTS) {
      scripts.append(resource(script)).append('\n');
    }
    return resource("picture.html")
        .replace("/* picture.css */", resource("picture.css"))
        .replace("/* scripts */", scripts)
        .replace("/* data */", json(recording));
  }

  private static String resource(String name) {
    try (InputStream in = Page.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException("no resource " + name);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A string table, so that repeated texts are written only once. */
  private static final class Texts {
    private final Map<String, Integer> numbers = new LinkedHashMap<>();

    private int number(String text) {
      return numbers.computeIfAbsent(text, unseen -> numbers.size());
    }
  }

  String json(Recording recording) {
    Texts texts = new Texts();
    PictureJson json = new PictureJson().open('{');
    json.key("title").add(title).key("invariant").add(invariant);
    json.key("what").add(what).key("replay").add(replay).line();
    json.key("endNanos").add(recording.endNanos());
    json.key("firstNanos").add(recording.firstNanos());
    Instant origin = recording.origin();
    if (origin != null) {
      json.key("originMillis").add(origin.toEpochMilli());
    }
    json.key("forgotten").add(recording.count() - recording.steps().size()).line();
    json.key("lanes").addAll(recording.lanes());
    json.key("fields").addAll(recording.fields()).line();
    json.key("kinds").open('[');
    recording.kinds().forEach(kind -> kind(json, kind));
    json.close(']').line().key("first").open('[');
    for (@Nullable Object[] lane : recording.first()) {
      values(json, lane);
    }
    json.close(']').line();
    messagesAndSteps(json, recording, texts);
    json.key("operations").open('[');
    long firstStep = recording.count() - recording.steps().size();
    recording.operations().forEach(operation -> operation(json, operation, firstStep));
    json.close(']').line().key("bands").open('[');
    recording.bands().forEach(band -> band(json, band));
    json.close(']').line().key("texts").open('[');
    texts.numbers.keySet().forEach(json::add);
    return json.close(']').close('}').toString();
  }

  private static void kind(PictureJson json, Kind kind) {
    json.line().open('[').add(kind.name()).add(kind.label()).add(kind.family());
    json.add(kind.answer() ? 1 : 0).addAll(kind.fields()).close(']');
  }

  private static void values(PictureJson json, @Nullable Object[] values) {
    json.open('[');
    for (Object value : values) {
      json.add(value);
    }
    json.close(']');
  }

  private static void messagesAndSteps(PictureJson json, Recording recording, Texts texts) {
    IdentityHashMap<Message, Integer> numbers = new IdentityHashMap<>();
    long firstStep = recording.count() - recording.steps().size();
    json.key("messages").open('[');
    for (Message message : recording.messages()) {
      numbers.put(message, numbers.size());
      json.line().open('[').add(message.kind).add(message.from).add(message.to);
      json.add(message.sentNanos).add(place(message.sentStep, firstStep));
      json.add(place(message.fate)).add(message.endNanos);
      json.add(place(message.endStep, firstStep)).add(flags(message));
      values(json, message.values);
      json.close(']');
    }
    json.close(']').line().key("steps").open('[');
    for (PictureStep step : recording.steps()) {
      json.line().open('[').add(step.timeNanos).add(step.lane).add(place(step.sort));
      json.add(texts.number(step.what));
      json.add(step.message == null ? -1 : numbers.getOrDefault(step.message, -1));
      json.open('[');
      for (PictureStep.Change change : step.changes) {
        json.add(change.lane()).add(change.field()).add(change.value());
      }
      json.close(']').open('[');
      step.notes.forEach(note -> json.add(texts.number(note)));
      json.close(']').close(']');
    }
    json.close(']').line();
  }

  private static int flags(Message message) {
    return (message.copy ? 1 : 0)
        | (message.held ? 2 : 0)
        | (message.waited ? 4 : 0)
        | (message.unsent ? 8 : 0);
  }

  @SuppressWarnings("EnumOrdinal") // the page's script lists the constants in the same order
  private static int place(Enum<?> value) {
    return value.ordinal();
  }

  /**
   * Returns a step's position among the steps that the recording still keeps, or -1 if the step was
   * discarded.
   */
  private static long place(long step, long firstStep) {
    return step < firstStep ? -1 : step - firstStep;
  }

  private static void operation(PictureJson json, Operation operation, long firstStep) {
    json.line().open('[').add(operation.lane).add(operation.what);
    json.add(operation.startNanos).add(place(operation.startStep, firstStep));
    json.add(place(operation.answer)).add(operation.outcome);
    json.add(operation.endNanos).add(place(operation.endStep, firstStep)).close(']');
  }

  private static void band(PictureJson json, Band band) {
    json.line().open('[').add(band.what).add(band.startNanos).add(band.endNanos).close(']');
  }
}
