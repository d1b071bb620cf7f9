package io.pekkoraft.bench;

/**
 * A load to put on a group.
 *
 * @param outstanding how many commands are kept unanswered
 * @param payloadBytes size of each command
 * @param millis for how long at most
 * @param writes how many at most
 * @param what it consists of
 */
record Load(int outstanding, int payloadBytes, long millis, long writes, What what) {

  /** Kinds of requests. */
  enum What {
    WRITES,
    /** Each has a new idempotency key, and the load ends when one is refused. */
    KEYED_WRITES,
    /** Linearizable ones, which cost no entry. */
    READS,
    /** Messages to another member and back, and no more. */
    ROUND_TRIPS
  }

  /** Of writes. */
  Load(int outstanding, int payloadBytes, long millis, long writes) {
    this(outstanding, payloadBytes, millis, writes, What.WRITES);
  }

  static Load forMillis(int outstanding, int payloadBytes, long millis) {
    return new Load(outstanding, payloadBytes, millis, Long.MAX_VALUE);
  }

  Load lasting(long otherMillis) {
    return new Load(outstanding, payloadBytes, otherMillis, writes, what);
  }

  Load of(What instead) {
    return new Load(outstanding, payloadBytes, millis, writes, instead);
  }

  /** One line, for {@link #parse}. */
  String toLine() {
    return outstanding + " " + payloadBytes + " " + millis + " " + writes + " " + what;
  }

  static Load parse(String line) {
    String[] words = line.split(" ", -1);
    return new Load(
        Integer.parseInt(words[0]),
        Integer.parseInt(words[1]),
        Long.parseLong(words[2]),
        Long.parseLong(words[3]),
        What.valueOf(words[4]));
  }
}
