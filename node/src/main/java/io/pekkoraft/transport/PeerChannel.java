package io.pekkoraft.transport;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What there is between this process and another one for one kind of traffic: mostly one
 * connection, for both directions, whichever end opened it.
 *
 * <p>Silence is not trusted: beside a connection that does not answer within an election timeout
 * another one is opened, and takes its place as soon as it answers. What the old one did not carry
 * is lost, as messages may be. If the other one does not answer either, Artery carries the
 * messages. The old one then stays open for a while and is used again if an answer arrives after
 * all, because a network that is only slow lets no new one open in time.
 */
final class PeerChannel {
  private static final Logger LOG = LoggerFactory.getLogger(PeerChannel.class);

  private static final int BETWEEN_ATTEMPTS = TcpTransport.PATIENCE / 2;

  private final TcpTransport transport;
  private final String process;
  private final Traffic traffic;
  private final List<MonitoredConnection> connections = new ArrayList<>(2);

  /** The one of {@link #connections} that messages are sent by. Read by any thread. */
  private volatile @Nullable MonitoredConnection current;

  /** Whether the other process answers by {@link #current}. Read by any thread. */
  private volatile boolean answers;

  /** Whether the other end has closed a connection since the process was last reached. */
  private boolean wasClosed;

  /** Kept until the process is reached again, because an address may refuse only briefly. */
  private volatile boolean refuses;

  private @Nullable Attempt attempt;
  private long nextAttempt;

  /** Attempts in a row in which a process was there, but too slow: each gets twice the time. */
  private int tooSlow;

  PeerChannel(TcpTransport transport, String process, Traffic traffic) {
    this.transport = transport;
    this.process = process;
    this.traffic = traffic;
  }

  /** Whether it carries messages. On any thread. */
  boolean isOpen() {
    return current != null;
  }

  /** Whether it is open, and its connection has not been silent for too long. On any thread. */
  boolean answers() {
    return answers;
  }

  /** As {@link Transport#refuses}. On any thread. */
  boolean refuses() {
    return refuses;
  }

  /** As {@link Transport#bootId}. On any thread. */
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

  /** Whether nothing hangs on it: neither a connection nor the attempt to open one. */
  boolean isIdle() {
    return connections.isEmpty() && attempt == null;
  }

  /** Sends a message; false if there is no connection, or none for a message so large. */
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
      LOG.debug("too much waits for {}: a message is dropped", process);
    } else {
      monitored.send(transport.now(), outgoing);
    }
    return true;
  }

  /** Sees to it that there will be a connection. */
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

  /** From now on it is spoken by this one. */
  MonitoredConnection add(Connection connection, long bootId) {
    MonitoredConnection monitored = new MonitoredConnection(connection, bootId, transport.now());
    removeIf(other -> other.bootId() != bootId); // of a process that is no more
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

  /** The other end has closed it, or it broke. */
  void closed(MonitoredConnection monitored) {
    remove(monitored);
    if (connections.isEmpty() && traffic == Traffic.URGENT) {
      wasClosed = true;
      transport.closedBy(process);
      open(); // it may only have thought this process silent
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
      monitored.ask(transport.now()); // Otherwise it could count as unused at the next tick.
      use(monitored);
    }
  }

  void received(MonitoredConnection monitored, ByteBuffer frame) {
    if (frame.get(frame.position()) == Frames.HEARD) {
      monitored.heardAnswer();
      useIfSetAside(monitored);
    } else {
      heard(monitored);
      transport.deliver(process, frame);
    }
  }

  /** The other process speaks by this one. */
  void heard(MonitoredConnection monitored) {
    monitored.heard(transport.now());
    useIfSetAside(monitored);
    if (monitored != current && transport.follows(process)) {
      current = monitored; // both had opened one, and one is enough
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
    if (begun != null && now - begun.since > begun.patience()) {
      tooSlow = Math.min(tooSlow + (begun.isThere ? 1 : 0), TcpSettings.MOST_DOUBLINGS);
      begun.end("no answer in time");
    }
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
    private boolean isThere;

    Attempt(ListenAddress place) {
      this.place = place;
    }

    private int patience() {
      return isThere ? TcpTransport.PATIENCE << tooSlow : TcpTransport.PATIENCE;
    }

    @Override
    public void answered() {
      isThere = true;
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
        end(Frames.onlySpoken() + ", there " + welcome.version());
      } else if (connection != null) {
        attempt = null;
        tooSlow = 0;
        connection.useVersion(welcome.version());
        // One that the other process opened meanwhile stays: it may speak by it.
        removeSilent();
        monitored = add(connection, welcome.bootId());
      }
    }

    @Override
    public void closed(String reason) {
      if (monitored != null) {
        PeerChannel.this.closed(monitored);
      } else {
        // The machine of a frozen process accepts connections, and closes them when it is killed.
        wasClosed |= isThere && attempt == this;
        end(reason);
      }
    }

    private void end(String reason) {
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
