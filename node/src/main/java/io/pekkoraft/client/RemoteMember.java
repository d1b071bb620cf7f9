package io.pekkoraft.client;

import io.pekkoraft.message.ClientMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * What a remote client knows of one process that has, or may have, a member of its group. The
 * client polls the process with {@link ClientMessage.Look}: five times in an election timeout while
 * it waits for an answer from there, and otherwise rarely.
 */
final class RemoteMember {
  /** A member that misses so many polls in a row is considered lost. */
  static final int POLLS_UNTIL_LOST = 5;

  /** A member that misses so many polls in a row gets no new requests. */
  static final int POLLS_UNTIL_SUSPECTED = 3;

  /** A poll asks about no more overdue requests than this. */
  private static final int MAX_OVERDUE = 1_000;

  /** Its Artery address. */
  final String process;

  /** The requests that it has not answered, by id, in the order in which they were sent. */
  final Map<Long, SentRequest> sent = new LinkedHashMap<>();

  boolean hasAnswered;
  boolean knowsLeader;

  /** The epoch of its member; 0 if it has none, or one of a version that does not say. */
  long epoch;

  int missedPolls;

  /** When it last answered a poll. */
  long answeredNanos;

  /** Its last answer is from before a long rest of the client, so it gets no requests yet. */
  boolean isOutdated;

  /** Why it is of no use, for the message to a caller who finds no leader. */
  String trouble = "does not answer";

  private final Consumer<ClientMessage> endpoint;

  RemoteMember(String process, Consumer<ClientMessage> endpoint) {
    this.process = process;
    this.endpoint = endpoint;
  }

  boolean isReachable() {
    return hasAnswered && missedPolls < POLLS_UNTIL_SUSPECTED;
  }

  /** Whether it was reachable before the client's rest, and may yet answer again. */
  boolean isAwaited() {
    return isOutdated && isReachable();
  }

  void tell(ClientMessage message) {
    endpoint.accept(message);
  }

  /** The ids of the requests that were sent at least an election timeout before this round. */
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
