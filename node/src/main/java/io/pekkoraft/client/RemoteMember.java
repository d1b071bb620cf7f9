package io.pekkoraft.client;

import io.pekkoraft.message.ClientMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A remote client's record of one process that has, or may have, a member of its group. The client
 * polls the process with {@link ClientMessage.Look}. While it is waiting for an answer from the
 * process, it polls once in every <i>round</i>, which is a fifth of the election timeout. Otherwise
 * it polls rarely.
 */
final class RemoteMember {
  /** A member that misses this many polls in a row is considered lost. */
  static final int POLLS_UNTIL_LOST = 5;

  /** A member that misses this many polls in a row gets no new requests. */
  static final int POLLS_UNTIL_SUSPECTED = 3;

  /** The maximum number of overdue requests that one poll asks about. */
  private static final int MAX_OVERDUE = 1_000;

  /** The Artery address. */
  final String process;

  /** The pending requests by id, in the order in which they were sent. */
  final Map<Long, SentRequest> sent = new LinkedHashMap<>();

  boolean hasAnswered;
  boolean knowsLeader;

  /** Whether the member has reported a problem, such as a state machine that hangs. */
  boolean reportsTrouble;

  /**
   * The epoch of the member's group. It is 0 if the process has no member, or runs a release that
   * does not report epochs.
   */
  long epoch;

  int missedPolls;

  /** The time of the last answer to a poll. */
  long answeredNanos;

  /**
   * Whether this process's last answer is too old to trust, because the client has been idle for a
   * long time. If so, the process gets no requests until it answers again.
   */
  boolean isOutdated;

  /** Why the process cannot be used. The text appears in a {@code NoLeader} outcome. */
  String trouble = "does not answer";

  private final Consumer<ClientMessage> endpoint;

  RemoteMember(String process, Consumer<ClientMessage> endpoint) {
    this.process = process;
    this.endpoint = endpoint;
  }

  boolean isReachable() {
    return hasAnswered && missedPolls < POLLS_UNTIL_SUSPECTED;
  }

  /**
   * Returns whether the process was reachable before the client went idle, and has not answered
   * since.
   */
  boolean isAwaited() {
    return isOutdated && isReachable();
  }

  void tell(ClientMessage message) {
    endpoint.accept(message);
  }

  /**
   * Returns the ids of the pending requests that were sent at least one election timeout before the
   * given round.
   */
  List<Long> overdue(long round) {
    List<Long> ids = new ArrayList<>();
    for (Map.Entry<Long, SentRequest> request : sent.entrySet()) {
      if (round - request.getValue().round < POLLS_UNTIL_LOST || ids.size() == MAX_OVERDUE) {
        break;
      }
      ids.add(request.getKey());
    }
    return ids;
  }
}
