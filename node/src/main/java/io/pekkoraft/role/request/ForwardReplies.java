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
 * Collects the outcomes of forwarded requests, and sends them back in batches. The state machine
 * adds them one by one. They are sent when a batch is full, or when the member has handled its next
 * message; at the latest that is the report of the state machine that it has applied the entries.
 * Thread-safe.
 */
public final class ForwardReplies {
  private final NodePorts ports;
  private final int maxBytes;
  private List<Waiting> waiting = new ArrayList<>();
  private long waitingBytes;
  private boolean stopped;

  private record Waiting(Way way, Answered answered) {}

  /** Outcomes that may share a message. */
  private record Way(Header back, long term) {}

  /**
   * @param maxBytes in one message, unless a single outcome has more
   */
  public ForwardReplies(NodePorts ports, int maxBytes) {
    this.ports = ports;
    this.maxBytes = maxBytes;
  }

  void add(Header back, long term, Answered answered) {
    boolean enough;
    synchronized (this) {
      waiting.add(new Waiting(new Way(back, term), answered));
      waitingBytes += answered.carriedBytes();
      enough = stopped || waiting.size() >= Bundles.MOST || waitingBytes >= maxBytes;
    }
    if (enough) {
      leave();
    }
  }

  /** The node handles no more messages, and the state machine may still answer. */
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
    Map<Way, List<Answered>> ways = new LinkedHashMap<>();
    for (Waiting one : leaving) {
      ways.computeIfAbsent(one.way(), first -> new ArrayList<>()).add(one.answered());
    }
    ways.forEach(
        (way, all) ->
            Bundles.send(
                all,
                Answered::carriedBytes,
                maxBytes,
                some ->
                    ports.transmit(new Envelope(way.back(), new ForwardReply(way.term(), some)))));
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
