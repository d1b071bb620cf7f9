package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * A member that can answer the library's own commands without switching to a thread of the callback
 * pool.
 */
public interface DirectProposals {
  /**
   * As {@link RaftClient#propose}, but a thread of the member may complete the stage. Dependent
   * actions must neither block nor call the application.
   */
  CompletionStage<Outcome> proposeDirectly(byte[] command, Duration timeout);
}
