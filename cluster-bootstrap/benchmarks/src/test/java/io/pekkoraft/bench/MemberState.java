package io.pekkoraft.bench;

/**
 * Whether a member leads, and the state of its log.
 *
 * @param applied the last entry that its state machine has applied
 * @param retained how many entries are in its log
 */
record MemberState(boolean leads, long applied, long retained) {

  /** Returns a line that {@link #parse} reads. */
  String toLine() {
    return leads + " " + applied + " " + retained;
  }

  static MemberState parse(String line) {
    String[] words = line.split(" ", -1);
    return new MemberState(
        Boolean.parseBoolean(words[0]), Long.parseLong(words[1]), Long.parseLong(words[2]));
  }
}
