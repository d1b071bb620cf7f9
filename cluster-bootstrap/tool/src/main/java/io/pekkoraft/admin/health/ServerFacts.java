package io.pekkoraft.admin.health;

import io.pekkoraft.log.NodeId;
import java.util.Map;

/**
 * The figures that the status page shows only for the server, and not for an application that
 * embeds groups.
 *
 * @param httpAddresses the configured HTTP addresses of the members
 * @param keys the number of keys in {@code /kv}
 * @param bytes the memory that all keys, values and structures take
 * @param writes the number of writes that this node has served and timed since it started
 * @param writeMillis the total duration of those writes
 */
public record ServerFacts(
    Map<NodeId, String> httpAddresses, long keys, long bytes, long writes, double writeMillis) {}
