package io.pekkoraft.testkit.picture;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.observe.FlightRecord;
import io.pekkoraft.testkit.picture.Recording.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Describes how one kind of message is shown in a {@code Picture}: its label and its fields. In a
 * simulation, each field is read from the whole message. A {@link FlightRecord} keeps only the
 * header of a message, so for such a record the fields are read from the header.
 */
final class MessageDescription<M extends PeerMessage> {
  /** Reads a field from a whole message. A result of null hides the field. */
  @FunctionalInterface
  interface FromMessage<M> {
    @Nullable Object read(M message);
  }

  /** Reads a field that shows commands, using the given function to describe them. */
  @FunctionalInterface
  interface FromCommands<M> {
    @Nullable Object read(M message, BiFunction<LogEntry.Kind, byte[], String> commands);
  }

  /** Reads a field from a header in a flight record. Returns null if the header lacks the field. */
  @FunctionalInterface
  interface FromHeader {
    @Nullable Object read(FlightRecord.Message header);
  }

  private record Field<M>(String name, FromCommands<M> fromMessage, FromHeader fromHeader) {}

  private final Class<M> type;
  private final String label;
  private final String family;
  private final boolean answer;
  private final List<Field<M>> fields = new ArrayList<>();

  private MessageDescription(Class<M> type, String label, String family, boolean answer) {
    this.type = type;
    this.label = label;
    this.family = family;
    this.answer = answer;
    fields.add(new Field<>("term", (message, commands) -> message.term(), header -> header.term()));
  }

  /**
   * Describes a request. Its first field is the term.
   *
   * @param label the text next to the message's arrow, which may contain field names in braces
   * @param family the name of a set of message kinds that are drawn in the same colour
   */
  static <M extends PeerMessage> MessageDescription<M> request(
      Class<M> type, String label, String family) {
    return new MessageDescription<>(type, label, family, false);
  }

  /** Like {@link #request}, for a reply. */
  static <M extends PeerMessage> MessageDescription<M> reply(
      Class<M> type, String label, String family) {
    return new MessageDescription<>(type, label, family, true);
  }

  /** Adds a field that only whole messages have, so it is not shown for a flight record. */
  MessageDescription<M> field(String name, FromMessage<M> fromMessage) {
    return field(name, fromMessage, header -> null);
  }

  MessageDescription<M> field(String name, FromMessage<M> fromMessage, FromHeader fromHeader) {
    fields.add(new Field<>(name, (message, commands) -> fromMessage.read(message), fromHeader));
    return this;
  }

  /** Adds the field that shows the commands in the message. */
  MessageDescription<M> commands(FromCommands<M> fromMessage) {
    fields.add(new Field<>("commands", fromMessage, header -> null));
    return this;
  }

  Kind kind() {
    List<String> names = fields.stream().map(Field::name).toList();
    return new Kind(type.getSimpleName(), label, family, answer, names);
  }

  @Nullable Object[] values(
      PeerMessage message, BiFunction<LogEntry.Kind, byte[], String> commands) {
    M typed = type.cast(message);
    return fields.stream().map(field -> field.fromMessage().read(typed, commands)).toArray();
  }

  @Nullable Object[] values(FlightRecord.Message header) {
    return fields.stream().map(field -> field.fromHeader().read(header)).toArray();
  }
}
