package io.pekkoraft.cluster.config;

import org.apache.pekko.annotation.InternalApi;

/**
 * The version of pekko-raft. It is written in the code, because a manifest or a resource may be
 * dropped or replaced when an application shades its jars. A test compares it with the POM.
 */
@InternalApi
public final class ProductVersion {
  private ProductVersion() {}

  /** Returns the Maven version of this build. */
  public static String get() {
    return "0.7.0-SNAPSHOT";
  }
}
