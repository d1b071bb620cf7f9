package io.pekkoraft.message;

import org.apache.pekko.annotation.InternalApi;

/**
 * A request to append one entry to the log: a command of the application, a request that concerns a
 * session, or an order to skip a poisoned command. Its result is an {@link
 * io.pekkoraft.api.Outcome}.
 */
@InternalApi
public interface CommandRequest extends ClientRequest {}
