package io.pekkoraft.outage;

import java.util.List;
import java.util.stream.Stream;

/** Network partitions between a leader (L), one follower (F) and the other follower (O). */
enum Cut {
  LINK("leader and follower do not hear each other", "F", "LF FL"),
  LINK_ONE_WAY("the follower does not hear the leader", "F", "LF"),
  FOLLOWER("the follower and the others do not hear each other", "F", "LF FL OF FO"),
  FOLLOWER_DEAF("the follower hears nobody", "F", "LF OF"),
  LEADER("the leader and the others do not hear each other", "L", "LF FL LO OL"),
  LEADER_MUTE("nobody hears the leader", "L", "LF LO"),
  ALL("all links are cut", "LFO", "LF FL LO OL FO OF"),
  ALL_ONE_WAY("every link is cut in one direction", "LFO", "LF FO OL");

  private final String description;
  private final String cutOff;
  private final String links;

  /**
   * @param cutOff the members that cannot serve writes during the partition
   * @param links the broken links, each as a sender and a receiver
   */
  Cut(String description, String cutOff, String links) {
    this.description = description;
    this.cutOff = cutOff;
    this.links = links;
  }

  /** A link that is broken in one direction. */
  record OneWay(int from, int to) {}

  /**
   * @param members the leader, the follower, and the other one
   */
  List<OneWay> links(List<Integer> members) {
    return Stream.of(links.split(" "))
        .map(link -> new OneWay(member(members, link.charAt(0)), member(members, link.charAt(1))))
        .toList();
  }

  /** Returns the members that cannot serve writes during the partition. */
  List<Integer> cutOff(List<Integer> members) {
    return cutOff.chars().mapToObj(letter -> member(members, (char) letter)).toList();
  }

  private static int member(List<Integer> members, char letter) {
    return members.get("LFO".indexOf(letter));
  }

  /** Returns whether the leader stays connected to a majority. */
  boolean leavesMajority() {
    return cutOff.equals("F");
  }

  @Override
  public String toString() {
    return description;
  }
}
