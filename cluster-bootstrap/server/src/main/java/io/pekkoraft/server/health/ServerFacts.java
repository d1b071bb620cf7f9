package io.pekkoraft.server.health;

import io.pekkoraft.log.NodeId;
import java.util.Map;

/**
 * The figures on the status page that only the runnable node knows.
 *
 * @param httpAddresses where members serve HTTP, as far as that is configured
 * @param keys the number of keys in {@code /kv}
 * @param bytes the memory that all keys, values and structures take
 * @param writes the number of writes through this node that were timed since it started
 * @param writeMillis the time that those writes took together
 */
public record ServerFacts(
    Map<NodeId, String> httpAddresses, long keys, long bytes, long writes, double writeMillis) {}
