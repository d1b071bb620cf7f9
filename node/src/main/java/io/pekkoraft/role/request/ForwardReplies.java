package io.pekkoraft.role.request;

import io.pekkoraft.message.Bundles;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage.Answered;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.role.context.NodePorts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the outcomes of forwarded requests, and sends them back in batches. A batch is sent when
 * it is full, or after the member has handled its next message. So an outcome never waits for long:
 * a next message always arrives, because the state machine sends the member a report of the entries
 * that it has applied. Thread-safe.
 */
public final class ForwardReplies {
  private final NodePorts ports;
  private final int maxBytes;
  private List<Waiting> waiting = new ArrayList<>();
  private long waitingBytes;
  private boolean stopped;

  private record Waiting(Route route, Answered answered) {}

  /** Outcomes with the same route can share a message. */
  private record Route(Header back, long term) {}

  /**
   * @param maxBytes the maximum size of a message, unless a single outcome is larger
   */
  public ForwardReplies(NodePorts ports, int maxBytes) {
    this.ports = ports;
    this.maxBytes = maxBytes;
  }

  void add(Header back, long term, Answered answered) {
    boolean enough;
    synchronized (this) {
      waiting.add(new Waiting(new Route(back, term), answered));
      waitingBytes += answered.carriedBytes();
      enough = stopped || waiting.size() >= Bundles.MOST || waitingBytes >= maxBytes;
    }
    if (enough) {
      leave();
    }
  }

  /**
   * Stops batching, and sends each further outcome at once. Called when the member has stopped,
   * because its state machine may still produce outcomes.
   */
  public void stopWaiting() {
    synchronized (this) {
      stopped = true;
    }
    leave();
  }

  public void leave() {
    List<Waiting> leaving = take();
    if (leaving.isEmpty()) {
      return;
    }
    Map<Route, List<Answered>> byRoute = new LinkedHashMap<>();
    for (Waiting one : leaving) {
      byRoute.computeIfAbsent(one.route(), first -> new ArrayList<>()).add(one.answered());
    }
    byRoute.forEach((route, all) ->
        Bundles.send(
            all,
            Answered::carriedBytes,
            maxBytes,
            some ->
                ports.transmit(new Envelope(route.back(), new ForwardReply(route.term(), some)))));
  }

  private synchronized List<Waiting> take() {
    if (waiting.isEmpty()) {
      return List.of();
    }
    List<Waiting> taken = waiting;
    waiting = new ArrayList<>();
    waitingBytes = 0;
    return taken;
  }
}
