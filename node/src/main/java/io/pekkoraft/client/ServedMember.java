package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.message.ClientMessage;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A member as remote clients see it. Thread-safe. */
public interface ServedMember {

  /** The epoch of its group. */
  long epoch();

  /** Takes a request in, as one of a client in its own process. */
  CompletionStage<Outcome> submit(ClientMessage.Request request);

  /**
   * Asks the member what it sees.
   *
   * @param replyTo told by any thread; the numbers of requests are not the member's to say
   */
  void look(Consumer<ClientMessage.View> replyTo);
}
