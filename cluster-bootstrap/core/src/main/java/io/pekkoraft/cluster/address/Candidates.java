package io.pekkoraft.cluster.address;

import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * A source of addresses at which members may run. The caller verifies which node runs at each
 * address.
 */
public interface Candidates {

  /**
   * Performs one lookup.
   *
   * @return addresses of actor systems, as {@code pekko://system@host:port}. The stage may fail
   */
  CompletionStage<Set<String>> look();
}
