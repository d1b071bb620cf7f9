package io.pekkoraft.testkit.incident;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.observe.FlightRecord.Line;
import io.pekkoraft.observe.FlightRecord.Message;
import io.pekkoraft.observe.FlightRecord.Way;
import io.pekkoraft.testkit.picture.Recording;
import org.jspecify.annotations.Nullable;

/**
 * One line of a member's flight record, which lists the member's latest messages and decisions. The
 * events of all members are merged into one timeline.
 */
final class Event {
  final int lane;
  final NodeId member;
  final Line line;

  /**
   * For a received message, the event in which it was sent. It is null if no flight record contains
   * that event.
   */
  @Nullable Event sent;

  /** For a sent message, whether a record shows its arrival. */
  boolean hasCome;

  /** Whether this event has been added to the merged order. */
  boolean isPlaced;

  Recording.@Nullable Message drawn;

  Event(int lane, NodeId member, Line line) {
    this.lane = lane;
    this.member = member;
    this.line = line;
  }

  /** Returns the message, or null if the line is a decision. */
  @Nullable Message message() {
    return line instanceof Message message ? message : null;
  }

  /** Returns the sender of a message. */
  static NodeId from(Event event, Message message) {
    return message.way() == Way.SENT ? event.member : message.peer();
  }

  /** Returns the receiver of a message. */
  static NodeId to(Event event, Message message) {
    return message.way() == Way.SENT ? message.peer() : event.member;
  }
}
