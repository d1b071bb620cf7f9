package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.message.ClientMessage;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A member as remote clients see it. Thread-safe. */
public interface ServedMember {

  /** Returns the epoch of the member's group. */
  long epoch();

  /** Submits a remote client's request, which is then handled like a local one. */
  CompletionStage<Outcome> submit(ClientMessage.Request request);

  /**
   * Asks the member for its view of the group.
   *
   * @param replyTo may be called from any thread. The view that it receives has an empty list of
   *     request ids. The caller of this method fills in the ids of the client's requests that are
   *     not pending at this member
   */
  void look(Consumer<ClientMessage.View> replyTo);
}
