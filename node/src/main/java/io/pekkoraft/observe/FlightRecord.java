package io.pekkoraft.observe;

import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * What a member has said, heard and decided lately, without the content of any message.
 *
 * @param bootId of the run of the member that all of it belongs to
 * @param nowNanos its monotonic clock when this was read
 * @param timeOfDayMicros its wall clock then
 * @param lines oldest first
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

  /** Something that happened at one instant, by the member's monotonic clock. */
  public sealed interface Line {
    long atNanos();
  }

  /** What became of a message here. */
  public enum Way {
    SENT('>'),
    HEARD('<'),
    /** It came, and was not let in. */
    REFUSED('x');

    private final char sign;

    Way(char sign) {
      this.sign = sign;
    }
  }

  /**
   * The header of a message.
   *
   * @param peer who sent it, or was to get it
   * @param kind the name of its class
   * @param index the entry that it speaks of; 0 if it does of none
   * @param number tells it from others of its kind
   * @param detail a verdict, or how many entries it has
   * @param commitIndex of this member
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
   * What the member decided, or found out; {@code role} and {@code term} are those from then on.
   */
  public record Decision(long atNanos, Role role, long term, String what) implements Line {}

  /** One line of text for each, which {@link #parse} reads again. */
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
   * @throws IllegalArgumentException if it is no such text; the message says where
   */
  public static FlightRecord parse(String text) {
    List<String> all = text.lines().toList();
    String[] head = all.isEmpty() ? new String[0] : all.get(0).split(" ", -1);
    if (head.length != 8 || !head[0].equals(MAGIC)) {
      throw new IllegalArgumentException(
          "this is no record of a member: it begins with no " + MAGIC);
    }
    List<Line> lines = new ArrayList<>(all.size());
    int number = 1;
    try {
      FlightRecord empty =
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
      return empty;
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
    throw new IllegalArgumentException("'" + sign + "' begins no line");
  }
}
