package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.message.ClientMessage.Part;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.ReadRequest;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a request that a remote client has sent to a member, until the whole answer has arrived.
 */
final class SentRequest {
  final ClientRequest request;

  /** The request's size in the message. */
  final int bytes;

  /** The client polls the members in numbered rounds. The request was sent during this round. */
  final long round;

  /** The epoch in which the request was sent, or 0 if the members report none. */
  final long epoch;

  /** How often the member has said that it does not know the request. */
  int timesUnknown;

  private byte @Nullable [] answer;
  private Set<Integer> receivedOffsets = Set.of();
  private int missingBytes;

  SentRequest(ClientRequest request, int bytes, long round, long epoch) {
    this.request = request;
    this.bytes = bytes;
    this.round = round;
    this.epoch = epoch;
  }

  /**
   * Adds a part of an answer that is too large for one message. A duplicate is ignored.
   *
   * @return the answer if it is complete now, otherwise null
   */
  byte @Nullable [] add(Part part) {
    byte[] whole = answer;
    if (whole == null || whole.length != part.length()) {
      whole = new byte[part.length()];
      answer = whole;
      missingBytes = part.length();
      receivedOffsets = new HashSet<>();
    }
    if (!receivedOffsets.add(part.from())) {
      return null;
    }
    byte[] arrived = part.bytes().array();
    System.arraycopy(arrived, 0, whole, part.from(), arrived.length);
    missingBytes -= arrived.length;
    return missingBytes <= 0 ? whole : null;
  }

  /**
   * Ends the request without an answer. A command gets an unknown outcome, and a read is refused.
   */
  void giveUp(String why) {
    request.complete(
        request instanceof ReadRequest
            ? new Outcome.NoLeader(why)
            : new Outcome.Indeterminate(why));
  }
}
