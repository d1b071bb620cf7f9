package io.pekkoraft.testkit.incident;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.observe.FlightRecord.Line;
import io.pekkoraft.observe.FlightRecord.Message;
import io.pekkoraft.observe.FlightRecord.Way;
import io.pekkoraft.testkit.picture.Recording;
import org.jspecify.annotations.Nullable;

/** A line of a member's record, among those of the others. */
final class Event {
  final int lane;
  final NodeId member;
  final Line line;

  /** Of a message that was heard: where it was sent. Null if no record has that. */
  @Nullable Event sent;

  /** Whether a message that was sent is known to have come. */
  boolean hasCome;

  /** Whether this has its place in the order of all. */
  boolean isPlaced;

  Recording.@Nullable Message drawn;

  Event(int lane, NodeId member, Line line) {
    this.lane = lane;
    this.member = member;
    this.line = line;
  }

  /** The message; null if it is a decision. */
  @Nullable Message message() {
    return line instanceof Message message ? message : null;
  }

  /** Of a message. */
  static NodeId from(Event event, Message message) {
    return message.way() == Way.SENT ? event.member : message.peer();
  }

  /** Of a message. */
  static NodeId to(Event event, Message message) {
    return message.way() == Way.SENT ? message.peer() : event.member;
  }
}
