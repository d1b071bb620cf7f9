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

  /** Returns the request itself if it has one of the three types, otherwise an adapter for it. */
  static RaftRequest of(ClientRequest request) {
    return request instanceof RaftRequest typed ? typed : AdaptedRequest.of(request);
  }

  /** The reverse of {@link #of}: returns the request as its sender knows it. */
  static ClientRequest original(ClientRequest request) {
    return request instanceof AdaptedRequest adapted ? adapted.plain : request;
  }
}
