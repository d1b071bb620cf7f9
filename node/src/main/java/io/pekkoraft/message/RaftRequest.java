package io.pekkoraft.message;

import org.apache.pekko.annotation.InternalApi;

/**
 * A request inside a member: a command, a read or a membership change. Each has a result type of
 * its own. Any of them can be refused with an {@link io.pekkoraft.api.Outcome}, so code that only
 * holds or refuses requests need not tell them apart.
 */
@InternalApi
public sealed interface RaftRequest extends ClientRequest
    permits CommandRequest, ReadRequest, MembershipRequest {

  /** Returns the original request if this one is an adapter, and otherwise the request itself. */
  static ClientRequest original(ClientRequest request) {
    return request instanceof AdaptedRequest adapted ? adapted.plain : request;
  }
}
