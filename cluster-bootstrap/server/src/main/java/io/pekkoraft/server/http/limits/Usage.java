package io.pekkoraft.server.http.limits;

import java.util.Locale;

/**
 * A node's usage of one limited resource, at one instant.
 *
 * @param used the amount in use, in the resource's {@link Resource#unit}; may be a little above the
 *     limit
 * @param isFull whether requests that need more of the resource are being refused
 * @param refusals the number of requests refused or dropped for lack of the resource since startup
 * @param advice the consequence of a full resource, and the remedy
 */
public record Usage(
    Resource resource, long used, long limit, boolean isFull, long refusals, String advice) {
  private static final int MIB = 1 << 20;

  /** Creates a usage with the resource's default advice. */
  public Usage(Resource resource, long used, long limit, boolean isFull, long refusals) {
    this(resource, used, limit, isFull, refusals, resource.advice());
  }

  /** The limited resources. */
  public enum Resource {
    /** The share of the heap for keys, values, locks and idempotency keys. */
    STORE(
        "bytes",
        "the store is full",
        "writes that need more room are refused. Delete keys, or restart the nodes one by one with"
            + " a larger heap (-Xmx)"),
    /** The memory for all maps and counters together. Its limit does not depend on the heap. */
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
        "idle connections are closed, and new ones are refused if none is idle. Use fewer"
            + " connections, or raise pekko.http.server.max-connections and the heap (-Xmx)"),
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

    /** Returns the name used in JSON and metrics, such as {@code idempotency_keys}. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    public String unit() {
      return unit;
    }

    /** Returns a short description of the problem, such as "the store is full". */
    public String problem() {
      return problem;
    }

    /** Describes the consequence of a full resource, and the remedy. */
    public String advice() {
      return advice;
    }
  }

  /** Returns the remaining capacity, which is never negative. */
  public long left() {
    return Math.max(0, limit - used);
  }

  /** Returns the usage as text, such as "31 of 32 MiB". */
  public String amount() {
    return resource.unit().equals("bytes")
        ? used / MIB + " of " + limit / MIB + " MiB"
        : used + " of " + limit;
  }

  /** Returns the message that is logged and sent to a refused client. */
  public String explanation() {
    return resource.problem() + " (" + amount() + "): " + advice;
  }
}
