package io.pekkoraft.structures;

import com.esotericsoftware.kryo.kryo5.KryoException;
import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.Frame;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.Answer.Status;
import io.pekkoraft.structures.Command.Acquire;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Command.Condition;
import io.pekkoraft.structures.Command.Release;
import io.pekkoraft.structures.Command.Renew;
import io.pekkoraft.structures.Command.Update;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.annotation.InternalApi;

/**
 * Encodes commands, queries and answers, as described in {@code docs/internals/format.md}. Commands
 * are stored in logs, so every released format must stay readable.
 */
@InternalApi
public final class Layout {
  static final byte MAGIC = 'D';
  private static final int VERSION = 1;

  private static final byte UPDATE = 1;
  private static final byte ACQUIRE = 2;
  private static final byte RENEW = 3;
  private static final byte RELEASE = 4;
  private static final byte RELEASE_GRANT = 5;
  private static final byte QUERY = 16;
  private static final byte ANSWER = 17;

  /**
   * The upper limit for a wall-clock time, in microseconds since 1970. It lies beyond the year
   * 2100, and is still exact as a JSON number.
   */
  private static final long MICROS_LIMIT = 1L << 52;

  private static final byte[] NO_BYTES = {};

  private Layout() {}

  public static byte[] command(Command command) {
    return frame(output -> {
      if (command instanceof Update update) {
        output.writeByte(UPDATE);
        writeList(output, "conditions", update.conditions(), Layout::write);
        writeList(output, "changes", update.changes(), Layout::write);
      } else if (command instanceof Acquire acquire) {
        output.writeByte(ACQUIRE);
        writeName(output, acquire.name());
        writeName(output, acquire.owner());
        Fields.writeCount(output, "permits", acquire.permits(), Integer.MAX_VALUE);
        Fields.writeCounter(output, "time to live", acquire.timeToLiveNanos());
        Fields.writeCounter(output, "wait", acquire.waitNanos());
        Fields.writeCounter(output, "time of day", acquire.proposedMicros());
      } else if (command instanceof Renew renew) {
        output.writeByte(RENEW);
        writeName(output, renew.name());
        writeName(output, renew.owner());
        Fields.writeCounter(output, "time to live", renew.timeToLiveNanos());
      } else {
        Release release = (Release) command;
        output.writeByte(release.token() == 0 ? RELEASE : RELEASE_GRANT);
        writeName(output, release.name());
        writeName(output, release.owner());
        Fields.writeBoolean(output, release.ofSession());
        if (release.token() != 0) {
          Fields.writeCounter(output, "token", release.token());
        }
      }
    });
  }

  /**
   * @throws io.pekkoraft.layout.UnsupportedVersionException if the command has an unknown format
   *     version
   * @throws MalformedBytesException if the bytes are not a command
   */
  public static Command command(byte[] bytes) {
    return command(bytes, new Rules(Rules.NEWEST));
  }

  /**
   * Decodes a command. If the command needs a newer version of the state machine than {@code rules}
   * stands for, it is rejected as unknown. The message is part of the result, so it must not
   * change.
   */
  static Command command(byte[] bytes, Rules rules) {
    return read("command", bytes, input -> readCommand(input, rules));
  }

  private static Command readCommand(Input input, Rules rules) {
    byte type = input.readByte();
    return switch (type) {
      case UPDATE -> {
        List<Condition> conditions = readList(input, "conditions", Layout::readCondition);
        List<Change> changes = readList(input, "changes", Layout::readChange);
        Set<String> keys = new HashSet<>();
        for (Change change : changes) {
          if (!keys.add(change.key())) {
            throw new MalformedBytesException(
                "the key '" + change.key() + "' is to change twice in one step");
          }
        }
        yield new Update(conditions, changes);
      }
      case ACQUIRE -> {
        String name = readName(input);
        String owner = readName(input);
        int permits = input.readVarInt(true);
        long timeToLive = Fields.readCounter(input, "time to live");
        long wait = Fields.readCounter(input, "wait");
        long micros = Fields.readCounter(input, "time of day");
        if (permits < 1 || micros >= MICROS_LIMIT) {
          throw new MalformedBytesException(permits + " permits, or a time of day of " + micros);
        }
        yield new Acquire(name, owner, permits, timeToLive, wait, micros);
      }
      case RENEW -> {
        String name = readName(input);
        String owner = readName(input);
        long timeToLive = Fields.readCounter(input, "time to live");
        if (timeToLive == 0) {
          throw new MalformedBytesException("to live on takes a time");
        }
        yield new Renew(name, owner, timeToLive);
      }
      case RELEASE ->
          new Release(readName(input), readName(input), Fields.readBoolean(input, "session"));
      case RELEASE_GRANT -> {
        if (!rules.releasesByToken()) {
          throw unknownCommand(type);
        }
        yield new Release(
            readName(input),
            readName(input),
            Fields.readBoolean(input, "session"),
            Fields.readCounter(input, "token"));
      }
      default -> throw unknownCommand(type);
    };
  }

  private static MalformedBytesException unknownCommand(byte type) {
    return new MalformedBytesException("no command has the type " + type);
  }

  private static void write(Output output, Condition condition) {
    write(output, condition.test());
    writeName(output, condition.key());
    switch (condition.test()) {
      case REVISION -> Fields.writeCounter(output, "revision", condition.revision());
      case VALUE -> writeValue(output, condition.value());
      case PRESENT -> {}
    }
  }

  private static Condition readCondition(Input input) {
    Condition.Test test = read(input, Condition.Test.values());
    String key = readName(input);
    long revision = test == Condition.Test.REVISION ? Fields.readCounter(input, "revision") : 0;
    return new Condition(
        key, test, revision, test == Condition.Test.VALUE ? readValue(input) : NO_BYTES);
  }

  private static void write(Output output, Change change) {
    write(output, change.kind());
    writeName(output, change.key());
    switch (change.kind()) {
      case PUT -> {
        writeValue(output, change.value());
        Fields.writeCounter(output, "time to live", change.timeToLiveNanos());
        Fields.writeBoolean(output, change.ofSession());
      }
      case REMOVE -> {}
      case ADD -> output.writeLong(change.delta());
      case RENEW -> Fields.writeCounter(output, "time to live", change.timeToLiveNanos());
    }
  }

  private static Change readChange(Input input) {
    Change.Kind kind = read(input, Change.Kind.values());
    String key = readName(input);
    return switch (kind) {
      case PUT -> {
        byte[] value = readValue(input);
        long timeToLive = Fields.readCounter(input, "time to live");
        yield new Change(kind, key, value, 0, timeToLive, Fields.readBoolean(input, "session"));
      }
      case REMOVE -> new Change(kind, key, NO_BYTES, 0, 0, false);
      case ADD -> new Change(kind, key, NO_BYTES, input.readLong(), 0, false);
      case RENEW ->
          new Change(kind, key, NO_BYTES, 0, Fields.readCounter(input, "time to live"), false);
    };
  }

  public static byte[] query(Query query) {
    return frame(output -> {
      output.writeByte(QUERY);
      write(output, query.kind());
      writeText(output, query.text());
      writeText(output, query.after());
      Fields.writeCounter(output, "number", query.number());
    });
  }

  static Query query(byte[] bytes) {
    return read(
        "query",
        bytes,
        input -> {
          expect(input, QUERY);
          return new Query(
              read(input, Query.Kind.values()),
              readText(input),
              readText(input),
              Fields.readCounter(input, "number"));
        });
  }

  public static byte[] answer(Answer answer) {
    return frame(output -> {
      output.writeByte(ANSWER);
      write(output, answer.status());
      output.writeVarInt(answer.numbers().size(), true);
      answer.numbers().forEach(output::writeLong);
      output.writeVarInt(answer.items().size(), true);
      answer.items().forEach(item -> write(output, item));
      Fields.writeReason(output, answer.reason());
    });
  }

  public static Answer answer(byte[] bytes) {
    return read(
        "answer",
        bytes,
        input -> {
          expect(input, ANSWER);
          Status status = read(input, Status.values());
          List<Long> numbers =
              readSeveral(input, "numbers", Integer.MAX_VALUE, Long.BYTES, Input::readLong);
          List<Item> items = readSeveral(input, "items", Integer.MAX_VALUE, 4, Layout::readItem);
          return new Answer(status, numbers, items, Fields.readReason(input));
        });
  }

  static void write(Output output, Item item) {
    writeName(output, item.key());
    byte[] value = item.value();
    Fields.writeBoolean(output, value != null);
    writeValue(output, value == null ? NO_BYTES : value);
    Fields.writeCounter(output, "revision", item.revision());
  }

  static Item readItem(Input input) {
    String key = readName(input);
    boolean isPresent = Fields.readBoolean(input, "presence");
    byte[] value = readValue(input);
    return new Item(key, isPresent ? value : null, Fields.readCounter(input, "revision"));
  }

  // --- fields

  static void writeName(Output output, String name) {
    Fields.writeText(
        output,
        "name",
        StructuresLimits.checkName("a key or name", name),
        StructuresLimits.MAX_NAME_BYTES);
  }

  static String readName(Input input) {
    return StructuresLimits.checkName("a key or name", readText(input));
  }

  private static void writeText(Output output, String text) {
    Fields.writeText(
        output,
        "text",
        StructuresLimits.checkCharacters("a key or name", text),
        StructuresLimits.MAX_NAME_BYTES);
  }

  private static String readText(Input input) {
    String text = Fields.readText(input, "text", StructuresLimits.MAX_NAME_BYTES);
    if (text.indexOf('\uFFFD') >= 0) { // invalid UTF-8, which would grow if encoded again
      throw new MalformedBytesException("a text is not UTF-8");
    }
    return text;
  }

  static void writeValue(Output output, byte[] value) {
    Fields.writeBytes(output, "value", value, StructuresLimits.MAX_VALUE_BYTES);
  }

  static byte[] readValue(Input input) {
    return Fields.readBytes(input, "value", StructuresLimits.MAX_VALUE_BYTES);
  }

  private interface Writer<T> {
    void write(Output output, T value);
  }

  private static <T> void writeList(Output output, String what, List<T> values, Writer<T> each) {
    Fields.writeCount(output, what, values.size(), StructuresLimits.MAX_PARTS);
    values.forEach(value -> each.write(output, value));
  }

  private static <T> List<T> readList(Input input, String what, Function<Input, T> each) {
    return readSeveral(input, what, StructuresLimits.MAX_PARTS, 3, each);
  }

  private static <T> List<T> readSeveral(
      Input input, String what, int max, int bytesEach, Function<Input, T> each) {
    int count = Fields.readCount(input, what, max, bytesEach);
    List<T> values = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      values.add(each.apply(input));
    }
    return List.copyOf(values);
  }

  @SuppressWarnings("EnumOrdinal") // the order of the constants is part of the format
  private static void write(Output output, Enum<?> constant) {
    output.writeByte(constant.ordinal());
  }

  private static <E extends Enum<E>> E read(Input input, E[] values) {
    int ordinal = input.readByte();
    if (ordinal < 0 || ordinal >= values.length) {
      throw new MalformedBytesException(
          "there is no " + values[0].getDeclaringClass().getSimpleName() + " " + ordinal);
    }
    return values[ordinal];
  }

  private static void expect(Input input, byte type) {
    byte found = input.readByte();
    if (found != type) {
      throw new MalformedBytesException("the type must be " + type + ", is " + found);
    }
  }

  static byte[] frame(Consumer<Output> body) {
    Output output = new Output(256, -1);
    Frame.begin(output, MAGIC, VERSION);
    body.accept(output);
    Frame.seal(output);
    return output.toBytes();
  }

  static <T> T read(String what, byte[] bytes, Function<Input, T> body) {
    String all = "a structures " + what;
    try {
      Input input = new Input(bytes);
      Frame.open(input, all, MAGIC, VERSION, VERSION);
      T value = body.apply(input);
      Fields.expectEnd(input);
      return value;
    } catch (MalformedBytesException malformed) {
      throw malformed;
    } catch (KryoException | IllegalArgumentException malformed) {
      throw new MalformedBytesException(all + ": " + malformed.getMessage(), malformed);
    }
  }
}
