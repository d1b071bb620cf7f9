package io.pekkoraft.server.http.request;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.bootstrap.page.StatusPage;
import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.server.http.limits.NodeLimits;
import io.pekkoraft.server.http.security.HttpProtection;
import io.pekkoraft.server.kv.KeyValueStore;
import io.pekkoraft.server.members.MemberLocations;
import io.pekkoraft.structures.Structures;
import org.jspecify.annotations.Nullable;

/**
 * The node behind the HTTP server. The server answers requests before the node has started. Safe to
 * use from any thread.
 */
public interface ServedNode extends MemberLocations {

  Identity identity();

  /** The group's member that runs here; null while the group is not formed. */
  @Nullable RaftGroup group();

  /** Why {@link #group} is null, for people; empty if it is not. */
  String whyNotStarted();

  /** What this member has applied of the keys of {@code /kv}. */
  KeyValueStore store();

  Structures structures();

  /** What is full, and how much room is left. */
  NodeLimits limits();

  /** A page for people; without it there is none. */
  default @Nullable StatusPage page() {
    return null;
  }

  /** Who may do what over its HTTP. */
  default HttpProtection protection() {
    return HttpProtection.none();
  }

  /** The host at which it listens for HTTP, as configured. */
  default String httpHost() {
    return "127.0.0.1";
  }

  /** What it measures of itself, as Prometheus reads it. */
  String metrics();
}
