package io.pekkoraft.observe;

import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * A member's recent messages and decisions, without the payloads of the messages.
 *
 * @param bootId the boot id of the member
 * @param nowNanos the member's monotonic clock when the record was read
 * @param timeOfDayMicros the member's wall clock at the same moment
 * @param lines the events, oldest first
 */
public record FlightRecord(
    GroupIdentity group,
    NodeId member,
    long bootId,
    long nowNanos,
    long timeOfDayMicros,
    List<? extends Line> lines) {
  private static final String MAGIC = "pekko-raft-record-1";
  private static final int HEX = 16;

  /** An event, with its time on the member's monotonic clock. */
  public sealed interface Line {
    long atNanos();
  }

  /** Whether a message was sent, received or dropped. */
  public enum Way {
    SENT('>'),
    HEARD('<'),
    /** The message was received, but dropped. */
    REFUSED('x');

    private final char sign;

    Way(char sign) {
      this.sign = sign;
    }
  }

  /**
   * The header of a message.
   *
   * @param peer the sender or the receiver
   * @param kind the name of the message's class
   * @param index the log index that the message refers to, or 0 if there is none
   * @param number distinguishes the message from others of its kind
   * @param detail a value that depends on the kind, such as the code of a vote's verdict or the
   *     number of entries
   * @param commitIndex the commit index of the recording member
   */
  public record Message(
      long atNanos,
      Way way,
      NodeId peer,
      String kind,
      long term,
      long index,
      long number,
      int detail,
      long commitIndex)
      implements Line {}

  /**
   * A decision or observation of the member, with the role and term that the member had after it.
   */
  public record Decision(long atNanos, Role role, long term, String what) implements Line {}

  /** Returns the text form, which has one line per event and is read by {@link #parse}. */
  public String toText() {
    StringBuilder text = new StringBuilder(64 * (lines.size() + 2));
    append(
        text,
        MAGIC,
        group.cluster(),
        group.group(),
        Long.toHexString(group.incarnation()),
        member,
        Long.toHexString(bootId),
        nowNanos,
        timeOfDayMicros);
    for (Line line : lines) {
      if (line instanceof Message m) {
        append(
            text,
            m.way().sign,
            m.atNanos(),
            m.peer(),
            m.kind(),
            m.term(),
            m.index(),
            m.number(),
            m.detail(),
            m.commitIndex());
      } else if (line instanceof Decision d) {
        append(text, '!', d.atNanos(), d.role(), d.term(), d.what().replaceAll("\\s+", " "));
      }
    }
    return text.toString();
  }

  private static void append(StringBuilder text, Object... words) {
    for (int i = 0; i < words.length; i++) {
      text.append(i == 0 ? "" : " ").append(words[i]);
    }
    text.append('\n');
  }

  /**
   * @throws IllegalArgumentException if the text is malformed; the message says where
   */
  public static FlightRecord parse(String text) {
    List<String> all = text.lines().toList();
    String[] head = all.isEmpty() ? new String[0] : all.get(0).split(" ", -1);
    if (head.length != 8 || !head[0].equals(MAGIC)) {
      throw new IllegalArgumentException(
          "this is not a member's record: the text does not begin with " + MAGIC);
    }
    List<Line> lines = new ArrayList<>(all.size());
    int number = 1;
    try {
      FlightRecord parsed =
          new FlightRecord(
              new GroupIdentity(head[1], head[2], Long.parseUnsignedLong(head[3], HEX)),
              NodeId.of(head[4]),
              Long.parseUnsignedLong(head[5], HEX),
              Long.parseLong(head[6]),
              Long.parseLong(head[7]),
              lines);
      for (; number < all.size(); number++) {
        lines.add(line(all.get(number)));
      }
      return parsed;
    } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException malformed) {
      throw new IllegalArgumentException(
          "line " + (number + 1) + " of a member's record is damaged: " + malformed.getMessage(),
          malformed);
    }
  }

  private static Line line(String text) {
    if (text.startsWith("!")) {
      String[] words = text.split(" ", 5);
      return new Decision(
          Long.parseLong(words[1]), Role.valueOf(words[2]), Long.parseLong(words[3]), words[4]);
    }
    String[] words = text.split(" ", -1);
    return new Message(
        Long.parseLong(words[1]),
        way(words[0]),
        NodeId.of(words[2]),
        words[3],
        Long.parseLong(words[4]),
        Long.parseLong(words[5]),
        Long.parseLong(words[6]),
        Integer.parseInt(words[7]),
        Long.parseLong(words[8]));
  }

  private static Way way(String sign) {
    for (Way way : Way.values()) {
      if (sign.equals(String.valueOf(way.sign))) {
        return way;
      }
    }
    throw new IllegalArgumentException("'" + sign + "' is not a valid line prefix");
  }
}
