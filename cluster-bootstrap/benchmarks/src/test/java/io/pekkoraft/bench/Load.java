package io.pekkoraft.bench;

/**
 * A load to put on a group.
 *
 * @param outstanding the number of requests kept in flight
 * @param payloadBytes the size of each command
 * @param millis the maximum duration
 * @param writes the maximum number of successful requests
 * @param kind the kind of requests
 */
record Load(int outstanding, int payloadBytes, long millis, long writes, Kind kind) {

  /** Kinds of requests. */
  enum Kind {
    WRITES,
    /** Writes with a new idempotency key each. The load ends when one is refused. */
    KEYED_WRITES,
    /** Linearizable reads, which append no log entry. */
    READS,
    /** Plain messages to another member and back. */
    ROUND_TRIPS
  }

  /** Creates a load of writes. */
  Load(int outstanding, int payloadBytes, long millis, long writes) {
    this(outstanding, payloadBytes, millis, writes, Kind.WRITES);
  }

  static Load forMillis(int outstanding, int payloadBytes, long millis) {
    return new Load(outstanding, payloadBytes, millis, Long.MAX_VALUE);
  }

  Load lasting(long otherMillis) {
    return new Load(outstanding, payloadBytes, otherMillis, writes, kind);
  }

  Load of(Kind instead) {
    return new Load(outstanding, payloadBytes, millis, writes, instead);
  }

  /** Returns a line that {@link #parse} reads. */
  String toLine() {
    return outstanding + " " + payloadBytes + " " + millis + " " + writes + " " + kind;
  }

  static Load parse(String line) {
    String[] words = line.split(" ", -1);
    return new Load(
        Integer.parseInt(words[0]),
        Integer.parseInt(words[1]),
        Long.parseLong(words[2]),
        Long.parseLong(words[3]),
        Kind.valueOf(words[4]));
  }
}
