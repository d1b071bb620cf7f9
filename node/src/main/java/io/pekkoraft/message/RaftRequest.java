package io.pekkoraft.message;

import java.util.Arrays;
import java.util.List;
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

  /** Applies {@link #of} to each of the requests. */
  static List<RaftRequest> allOf(List<? extends ClientRequest> requests) {
    RaftRequest[] typed = new RaftRequest[requests.size()];
    for (int i = 0; i < typed.length; i++) {
      typed[i] = of(requests.get(i));
    }
    return Arrays.asList(typed);
  }
}
