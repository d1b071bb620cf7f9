package io.pekkoraft.server.http.limits;

import java.util.Locale;

/**
 * How much of one limited resource a node uses, at one instant.
 *
 * @param used in the resource's {@link Resource#unit}; may be a little above the limit
 * @param isFull whether requests that need more of it are refused now
 * @param refusals the requests that were refused or dropped for lack of it since the node started
 * @param advice the consequence of the full state, and what to do about it
 */
public record Usage(
    Resource resource, long used, long limit, boolean isFull, long refusals, String advice) {
  private static final int MIB = 1 << 20;

  /** Creates a usage with the advice that holds under all settings. */
  public Usage(Resource resource, long used, long limit, boolean isFull, long refusals) {
    this(resource, used, limit, isFull, refusals, resource.advice());
  }

  /** What can fill up. */
  public enum Resource {
    /** The share of the heap for keys, values, locks and idempotency keys. */
    STORE(
        "bytes",
        "the store is full",
        "writes that need more room are refused. Delete keys, or restart the nodes one by one with"
            + " a larger heap (-Xmx)"),
    /** The fixed limit on all maps and counters together. */
    MAPS(
        "bytes",
        "the maps are full",
        "writes that enlarge a map are refused. Delete keys of maps; a larger heap does not help"),
    /** The share of the heap for the bodies of requests and answers in transit. */
    BUFFERS(
        "bytes",
        "the memory for requests and answers is full",
        "large requests and answers are refused, and slow readers are dropped. Transfer less at"
            + " once, or give the node a larger heap (-Xmx)"),
    CONNECTIONS(
        "connections",
        "all connections are in use",
        "idle connections are closed, and new ones are refused if none is idle. Use fewer, or raise"
            + " pekko.http.server.max-connections and the heap (-Xmx)"),
    LOCKS(
        "locks",
        "the lock table is full",
        "new owners are refused. Release locks, or give them a shorter time to live"),
    IDEMPOTENCY_KEYS(
        "bytes",
        "the table of idempotency keys is full",
        "writes with a new Idempotency-Key are refused until older keys expire");

    private final String unit;
    private final String problem;
    private final String advice;

    Resource(String unit, String problem, String advice) {
      this.unit = unit;
      this.problem = problem;
      this.advice = advice;
    }

    /** The name in JSON and in metrics, such as {@code idempotency_keys}. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    public String unit() {
      return unit;
    }

    /** A few words for the full state, such as "the store is full". */
    public String problem() {
      return problem;
    }

    /** The consequence of the full state, and what to do about it. */
    public String advice() {
      return advice;
    }
  }

  /** The room that is left; never negative. */
  public long left() {
    return Math.max(0, limit - used);
  }

  /** The use in words, such as "31 of 32 MiB". */
  public String amount() {
    return resource.unit().equals("bytes")
        ? used / MIB + " of " + limit / MIB + " MiB"
        : used + " of " + limit;
  }

  /** What a refused client and the log are told. */
  public String explanation() {
    return resource.problem() + " (" + amount() + "): " + advice;
  }
}
