package io.pekkoraft.transport;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the connections to one peer for one kind of traffic. There is normally one bidirectional
 * connection, which either end may have opened.
 *
 * <p>If the connection is silent for an election timeout, a new one is opened to replace it, and
 * undelivered messages are lost. If the new connection fails too, messages go over Artery. The old
 * connection then stays open for eight election timeouts, and is reused if the peer answers on it.
 * On a congested network every new connection times out, so the old connection may be the only
 * direct one that can work.
 */
final class PeerChannel {
  private static final Logger LOG = LoggerFactory.getLogger(PeerChannel.class);

  private static final int BETWEEN_ATTEMPTS = TcpTransport.PATIENCE / 2;

  private final TcpTransport transport;
  private final String process;
  private final Traffic traffic;
  private final List<MonitoredConnection> connections = new ArrayList<>(2);

  /** The active connection, which is used for sending. Read by any thread. */
  private volatile @Nullable MonitoredConnection current;

  /** Whether the peer responds on {@link #current}. Read by any thread. */
  private volatile boolean answers;

  /** Whether the peer has closed a connection since the peer was last reached. */
  private boolean wasClosed;

  /**
   * Whether the peer has closed a connection and its host has then refused a new one, which
   * indicates a crash. The flag stays set until the peer is reached again. It cannot depend on
   * further refusals, because the host itself may go down soon after the crash.
   */
  private volatile boolean refuses;

  /** Whether the host of a silent peer has accepted the latest connection, and not closed it. */
  private volatile boolean accepts;

  private @Nullable Attempt attempt;
  private long nextAttempt;

  /**
   * The number of consecutive attempts that connected but timed out in the handshake. Each doubles
   * the handshake timeout.
   */
  private int slowHandshakes;

  PeerChannel(TcpTransport transport, String process, Traffic traffic) {
    this.transport = transport;
    this.process = process;
    this.traffic = traffic;
  }

  /** Returns whether there is an active connection. Thread-safe. */
  boolean isOpen() {
    return current != null;
  }

  /** Returns whether there is an active connection that is not silent. Thread-safe. */
  boolean answers() {
    return answers;
  }

  /** See {@link Transport#reaches}. Thread-safe. */
  boolean reaches() {
    return answers || accepts;
  }

  /** See {@link Transport#refuses}. Thread-safe. */
  boolean refuses() {
    return refuses;
  }

  /** See {@link Transport#bootId}. Thread-safe. */
  long bootId() {
    MonitoredConnection monitored = current;
    return monitored != null && answers ? monitored.bootId() : 0;
  }

  private void answers(boolean now) {
    if (answers != now) {
      answers = now;
      if (traffic == Traffic.URGENT) {
        transport.contactChanged(process);
      }
    }
  }

  /** Returns whether there is neither a connection nor a connection attempt. */
  boolean isIdle() {
    return connections.isEmpty() && attempt == null;
  }

  /** Sends a message. Returns false if there is no connection or the message is too large. */
  boolean send(OutgoingMessage outgoing) {
    MonitoredConnection monitored = current;
    if (monitored == null) {
      return false;
    }
    if (outgoing.length() > Frames.MAX_BYTES) {
      return false;
    }
    if (monitored.waitingBytes() > transport.settings().maxWaitingBytes()) {
      transport.dropped(Transport.Drop.TOO_MUCH_WAITS);
      LOG.debug("the send queue for {} is full: a message is dropped", process);
    } else {
      monitored.send(transport.now(), outgoing);
    }
    return true;
  }

  /** Starts connecting unless there is an active connection. */
  void open() {
    if (current == null) {
      connect();
    }
  }

  private void connect() {
    if (attempt != null || transport.now() < nextAttempt) {
      return;
    }
    ListenAddress place = transport.place(process);
    if (place == null) {
      return;
    }
    nextAttempt = transport.now() + BETWEEN_ATTEMPTS;
    Attempt begun = new Attempt(place);
    attempt = begun;
    begun.connection = transport.connections().connect(place.host(), place.port(), begun);
  }

  /** Adds a connection and makes it the active one. */
  MonitoredConnection add(Connection connection, long bootId) {
    MonitoredConnection monitored = new MonitoredConnection(connection, bootId, transport.now());
    removeIf(other -> other.bootId() != bootId); // the peer has restarted
    connections.add(monitored);
    use(monitored);
    return monitored;
  }

  private void use(MonitoredConnection monitored) {
    current = monitored;
    wasClosed = false;
    refuses = false;
    answers(true);
    transport.reached(process);
  }

  void remove(MonitoredConnection monitored) {
    connections.remove(monitored);
    monitored.close();
    if (current == monitored) {
      current = connections.isEmpty() ? null : connections.get(connections.size() - 1);
      if (current == null) {
        answers(false);
        LOG.debug("no connection to {} for {} any more", process, traffic);
      }
    }
  }

  /** Handles a connection that broke or was closed by the peer. */
  void closed(MonitoredConnection monitored) {
    remove(monitored);
    if (connections.isEmpty() && traffic == Traffic.URGENT) {
      wasClosed = true;
      transport.closedBy(process);
      open(); // the peer may be alive and have closed the connection after a timeout
    }
  }

  private void removeIf(Predicate<MonitoredConnection> which) {
    for (int i = connections.size() - 1; i >= 0; i--) {
      MonitoredConnection monitored = connections.get(i);
      if (which.test(monitored)) {
        remove(monitored);
      }
    }
  }

  private void removeSilent() {
    removeIf(monitored -> monitored.isSilent(transport.now()));
  }

  private void setAsideIfSilent() {
    long now = transport.now();
    if (connections.stream().allMatch(monitored -> monitored.isSilent(now))) {
      current = null;
      answers(false);
    } else {
      removeSilent();
    }
  }

  private void useIfSetAside(MonitoredConnection monitored) {
    if (current == null && connections.contains(monitored)) {
      monitored.ask(
          transport
              .now()); // Pings, so that the connection does not count as silent at the next tick.
      use(monitored);
    }
  }

  void received(MonitoredConnection monitored, ByteBuffer frame) {
    if (frame.get(frame.position()) == Frames.HEARD) {
      monitored.recordAck();
      useIfSetAside(monitored);
    } else {
      heard(monitored);
      transport.deliver(process, frame);
    }
  }

  /** Records that the peer has sent data on this connection. */
  void heard(MonitoredConnection monitored) {
    monitored.heard(transport.now());
    useIfSetAside(monitored);
    if (monitored != current && transport.follows(process)) {
      current = monitored; // both ends opened a connection, so switch to the peer's choice
    }
  }

  void tick() {
    long now = transport.now();
    if (current == null) {
      removeIf(monitored -> monitored.isAbandoned(now));
    } else {
      removeIf(monitored -> monitored != current && monitored.isSilent(now));
    }
    for (int i = 0; i < connections.size(); i++) {
      connections.get(i).answer();
    }
    Attempt begun = attempt;
    if (begun != null && now - begun.since > begun.timeoutTicks()) {
      slowHandshakes =
          Math.min(slowHandshakes + (begun.isAccepted ? 1 : 0), TcpSettings.MOST_DOUBLINGS);
      accepts &= begun.isAccepted;
      begun.giveUp("no answer in time");
    }
    accepts &= !answers;
    MonitoredConnection monitored = current;
    if (monitored != null) {
      monitored.ask(now);
      answers(!monitored.isSilent(now));
      if (monitored.isSilent(now)) {
        connect();
      }
    }
  }

  void close() {
    if (attempt != null) {
      attempt.end("the transport is closed");
    }
    removeIf(monitored -> true);
  }

  /** A connection that this process opens. */
  private final class Attempt implements Connection.Listener {
    private final ListenAddress place;
    private final long since = transport.now();
    private @Nullable Connection connection;
    private @Nullable MonitoredConnection monitored;
    private boolean isAccepted;

    Attempt(ListenAddress place) {
      this.place = place;
    }

    private int timeoutTicks() {
      return isAccepted ? TcpTransport.PATIENCE << slowHandshakes : TcpTransport.PATIENCE;
    }

    @Override
    public void answered() {
      isAccepted = true;
      accepts |= attempt == this;
    }

    @Override
    public void refused() {
      refuses |= wasClosed && attempt == this;
    }

    @Override
    public void opened() {
      if (connection != null) {
        String objection = connection.objection(process);
        if (objection == null) {
          connection.send(transport.hello(process, traffic, place.secret()));
        } else {
          end(objection);
        }
      }
    }

    @Override
    public void arriving() {
      if (monitored != null) {
        heard(monitored);
      }
    }

    @Override
    public void received(ByteBuffer frame) {
      if (monitored != null) {
        PeerChannel.this.received(monitored, frame);
      } else if (frame.get(frame.position()) == Frames.WELCOME) {
        welcomed(Frames.readWelcome(frame));
      } else {
        end("refused: " + Frames.readRefusal(frame));
      }
    }

    private void welcomed(Frames.Welcome welcome) {
      if (welcome.version() < Frames.OLDEST_VERSION || welcome.version() > Frames.VERSION) {
        end(Frames.supportedVersions() + ", there " + welcome.version());
      } else if (connection != null) {
        attempt = null;
        accepts = false;
        slowHandshakes = 0;
        // Keep a connection that the peer opened meanwhile, because the peer may be using it.
        removeSilent();
        monitored = add(connection, welcome.bootId());
      }
    }

    @Override
    public void closed(String reason) {
      if (monitored != null) {
        PeerChannel.this.closed(monitored);
      } else {
        // The OS accepts connections even for a frozen process, and closes them when it dies.
        // So an accepted connection counts as closed by the peer, even without a handshake.
        wasClosed |= isAccepted && attempt == this;
        end(reason);
      }
    }

    private void end(String reason) {
      accepts &= attempt != this;
      giveUp(reason);
    }

    private void giveUp(String reason) {
      if (attempt == this) {
        attempt = null;
        LOG.debug("{} at {}:{} for {}: {}", process, place.host(), place.port(), traffic, reason);
        setAsideIfSilent();
        if (current == null) {
          transport.unreachable(process, "at " + place.host() + ":" + place.port() + ", " + reason);
        }
      }
      if (connection != null) {
        connection.close();
      }
    }
  }
}
