package io.pekkoraft.server.http.request;

import io.pekkoraft.admin.members.MemberLocations;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.bootstrap.page.StatusPage;
import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.server.http.limits.NodeLimits;
import io.pekkoraft.server.http.security.HttpProtection;
import io.pekkoraft.server.kv.KeyValueStore;
import io.pekkoraft.structures.Structures;
import org.jspecify.annotations.Nullable;

/**
 * The node behind the HTTP server. The server begins to answer requests before the node has
 * started. Safe to use from any thread.
 */
public interface ServedNode extends MemberLocations {

  Identity identity();

  /** Returns the local member, or null until the group has formed. */
  @Nullable RaftGroup group();

  /**
   * Returns a message that explains why {@link #group} is null, or an empty string if it is not
   * null.
   */
  String whyNotStarted();

  /** Returns the local copy of the keys under {@code /kv}. */
  KeyValueStore store();

  Structures structures();

  NodeLimits limits();

  /** Returns the status page, or null if the node serves none. */
  default @Nullable StatusPage page() {
    return null;
  }

  /** Returns the access rules for HTTP. */
  default HttpProtection protection() {
    return HttpProtection.none();
  }

  /** Returns the configured host on which the node listens for HTTP. */
  default String httpHost() {
    return "127.0.0.1";
  }

  /** Returns the metrics in the Prometheus text format. */
  String metrics();
}
