package io.pekkoraft.transport;

import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.transport.Frames.Hello;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the direct connections to other processes. Methods must be called on the thread of its
 * {@link Connections}, unless they are marked as thread-safe.
 *
 * <p>A process is identified by its Artery address. To connect to a process, the transport needs
 * its {@link ListenAddress}, which includes the {@link Secret} to present. The transport learns
 * that address over Artery, or from the handshake when the other process connects first.
 */
public final class TcpTransport {
  /**
   * The timeout for acknowledgements and for connecting, in ticks. It equals one election timeout.
   */
  static final int PATIENCE = 8;

  private static final Logger LOG = LoggerFactory.getLogger(TcpTransport.class);

  /** The callbacks through which the transport reports events and discovers peers. */
  public interface Surroundings {

    /** Delivers a message to a local actor. */
    void deliver(String process, ByteBuffer message);

    /** Asks a process for its listen address, because the address is unknown or unreachable. */
    void ask(String process);

    /**
     * A process has closed its last connection for {@link Traffic#URGENT} messages: it may have
     * died.
     */
    void closedBy(String process);

    /** Visits the processes that must stay connected even without traffic. */
    void forEachKept(Consumer<String> action);

    /** A process's listen address has been learnt or has changed. */
    void learnt(String process, ListenAddress place);

    /** A connection could not be opened, or was refused. */
    default void unreachable(String process, String reason) {
      ask(process);
    }

    /** A message was dropped. */
    default void dropped(Transport.Drop why) {}

    /** The result of {@link TcpTransport#answers} has changed. */
    default void contactChanged(String process) {}

    /** A connection to the process has become active. */
    default void reached(String process) {}

    /** The transport has evicted an idle process. */
    default void forgotten(String process) {}
  }

  /** A peer process with its channels and listen address. */
  private static final class Neighbour {
    private final String process;
    private final PeerChannel urgent;
    private final PeerChannel bulk;
    private @Nullable ListenAddress place;

    /** The tick of the last access, used for eviction. */
    private long usedAt;

    Neighbour(TcpTransport transport, String process) {
      this.process = process;
      this.urgent = new PeerChannel(transport, process, Traffic.URGENT);
      this.bulk = new PeerChannel(transport, process, Traffic.BULK);
    }

    private PeerChannel channel(Traffic traffic) {
      return traffic == Traffic.BULK ? bulk : urgent;
    }

    private boolean isIdle() {
      return urgent.isIdle() && bulk.isIdle();
    }

    private long usedAt() {
      return usedAt;
    }
  }

  private final Connections connections;
  private final TcpSettings settings;
  private final Surroundings surroundings;
  private final String self;
  private final long bootId;
  private final ListenAddress own;
  private final Map<String, Neighbour> neighbours = new ConcurrentHashMap<>();
  private final Set<IncomingConnection> notAdmitted = new LinkedHashSet<>();
  private long now;
  private boolean closed;

  /**
   * @param self Artery address of this process
   * @param bootId the boot id of this process
   * @param own the listen address of this process
   */
  public TcpTransport(
      Connections connections,
      TcpSettings settings,
      Surroundings surroundings,
      String self,
      long bootId,
      ListenAddress own) {
    this.connections = connections;
    this.settings = settings;
    this.surroundings = surroundings;
    this.self = self;
    this.bootId = bootId;
    this.own = own;
    connections.every(settings.tickNanos(), this::tick);
  }

  Connections connections() {
    return connections;
  }

  void dropped(Transport.Drop why) {
    surroundings.dropped(why);
  }

  TcpSettings settings() {
    return settings;
  }

  ListenAddress own() {
    return own;
  }

  /**
   * Returns the time in ticks. Ticks stop while this process is paused, so a local pause does not
   * make peers appear silent.
   */
  long now() {
    return now;
  }

  /**
   * Breaks the tie when this process and the peer have both opened a connection. Returns true if
   * this process is the one that switches to the connection that the other uses.
   */
  boolean follows(String process) {
    return self.compareTo(process) > 0;
  }

  /** Returns whether there is a connection to the process. Thread-safe. */
  boolean isOpen(String process) {
    Neighbour known = neighbours.get(process);
    return known != null && (known.urgent.isOpen() || known.bulk.isOpen());
  }

  /** Returns the connected processes. Thread-safe. */
  List<String> connected() {
    return neighbours.keySet().stream().filter(this::isOpen).toList();
  }

  /**
   * Returns whether a process responds on its connection for urgent messages. If that process
   * restarts, the result is always false for at least a moment. Thread-safe.
   */
  public boolean answers(String process) {
    Neighbour known = neighbours.get(process);
    return known != null && known.urgent.answers();
  }

  /** See {@link Transport#reaches}. Thread-safe. */
  boolean reaches(String process) {
    Neighbour known = neighbours.get(process);
    return known != null && known.urgent.reaches();
  }

  /** See {@link Transport#refuses}. Thread-safe. */
  boolean refuses(String process) {
    Neighbour known = neighbours.get(process);
    return known != null && known.urgent.refuses();
  }

  /** See {@link Transport#bootId}. Thread-safe. */
  long bootId(String process) {
    Neighbour known = neighbours.get(process);
    return known == null ? 0 : known.urgent.bootId();
  }

  /** Starts connecting unless there is a connection for this kind of traffic. */
  void open(String process, Traffic traffic) {
    neighbour(process).channel(traffic).open();
  }

  /**
   * Sends a message. Returns false if no connection can carry it, so that the caller must use
   * Artery.
   */
  public boolean send(String process, OutgoingMessage outgoing) {
    return send(process, Traffic.of(outgoing.message()), outgoing);
  }

  /**
   * Sends a message on the connection for its kind of traffic. If that connection is not open, the
   * message uses the connection for the other kind of traffic. Artery is the last resort, because
   * it may stall for a long time after a network partition.
   */
  boolean send(String process, Traffic traffic, OutgoingMessage outgoing) {
    Neighbour neighbour = neighbour(process);
    PeerChannel channel = neighbour.channel(traffic);
    channel.open();
    PeerChannel other = traffic == Traffic.BULK ? neighbour.urgent : neighbour.bulk;
    boolean isByOther = !channel.isOpen() && other.isOpen();
    return isByOther ? other.send(outgoing) : channel.send(outgoing);
  }

  private Neighbour neighbour(String process) {
    Neighbour neighbour = neighbours.get(process);
    if (neighbour == null) {
      if (neighbours.size() >= settings.mostKnown()) {
        forgetOne();
      }
      neighbour = new Neighbour(this, process);
      neighbours.put(process, neighbour);
    }
    neighbour.usedAt = now;
    return neighbour;
  }

  private void forgetOne() {
    neighbours.values().stream()
        .filter(Neighbour::isIdle)
        .min(Comparator.comparingLong(Neighbour::usedAt))
        .ifPresent(longestAgo -> {
          neighbours.remove(longestAgo.process);
          surroundings.forgotten(longestAgo.process);
        });
  }

  private void tick() {
    now++;
    forEachChannel(PeerChannel::tick);
    List.copyOf(notAdmitted).forEach(IncomingConnection::tick);
    surroundings.forEachKept(this::keep);
  }

  /**
   * Connects in advance, so that the first message after a network partition does not depend on
   * Artery, which may be stalled.
   */
  private void keep(String process) {
    Neighbour neighbour = neighbour(process);
    neighbour.urgent.open();
    neighbour.bulk.open();
  }

  private void forEachChannel(Consumer<PeerChannel> action) {
    neighbours
        .values()
        .forEach(neighbour -> {
          action.accept(neighbour.urgent);
          action.accept(neighbour.bulk);
        });
  }

  /** Closes all connections, and prevents new ones. */
  void close() {
    closed = true;
    forEachChannel(PeerChannel::close);
    List.copyOf(notAdmitted).forEach(IncomingConnection::reject);
  }

  // --- listen addresses

  @Nullable ListenAddress place(String process) {
    if (closed) {
      return null;
    }
    ListenAddress place = neighbour(process).place;
    if (place == null) {
      surroundings.ask(process);
    }
    return place;
  }

  /** Records a process's listen address. */
  public void learn(String process, ListenAddress place) {
    Neighbour neighbour = neighbour(process);
    if (!place.equals(neighbour.place)) {
      neighbour.place = place;
      surroundings.learnt(process, place);
    }
  }

  /** A connection could not be opened, or was refused. */
  void unreachable(String process, String reason) {
    if (!closed) {
      surroundings.unreachable(process, reason);
    }
  }

  void closedBy(String process) {
    surroundings.closedBy(process);
  }

  void contactChanged(String process) {
    surroundings.contactChanged(process);
  }

  void reached(String process) {
    surroundings.reached(process);
  }

  // --- frames

  byte[] hello(String process, Traffic traffic, Secret secret) {
    return Frames.write(new Hello(Frames.VERSION, self, bootId, process, traffic, secret, own));
  }

  /** Handles a received frame other than a handshake or an acknowledgement. */
  void deliver(String process, ByteBuffer frame) {
    byte type = frame.get(frame.position());
    try {
      if (type == Frames.MESSAGE) {
        surroundings.deliver(process, frame);
      } else if (type == Frames.BATCH) {
        MessageBatch.forEach(frame, message -> deliver(process, message));
      } else if (type != Frames.QUESTION) {
        throw new MalformedBytesException("unknown frame type " + type);
      }
    } catch (MalformedBytesException malformed) {
      surroundings.dropped(Transport.Drop.MALFORMED);
      LOG.warn("a message from {} is dropped: {}", process, malformed.getMessage());
    }
  }

  // --- incoming connections

  /** Returns the listener for an incoming connection, which first awaits the peer's handshake. */
  public Connection.Listener accept(Connection connection) {
    IncomingConnection incoming = new IncomingConnection(connection);
    notAdmitted.add(incoming);
    return incoming;
  }

  private final class IncomingConnection implements Connection.Listener {
    private final Connection connection;
    private @Nullable PeerChannel channel;
    private @Nullable MonitoredConnection monitored;
    private final long since = now;

    IncomingConnection(Connection connection) {
      this.connection = connection;
    }

    void tick() {
      if (now - since > PATIENCE << TcpSettings.MOST_DOUBLINGS) {
        reject();
      }
    }

    void reject() {
      notAdmitted.remove(this);
      connection.close();
    }

    @Override
    public void opened() {
      // The connecting process begins the handshake.
    }

    @Override
    public void arriving() {
      if (channel != null && monitored != null) {
        channel.heard(monitored);
      }
    }

    @Override
    public void received(ByteBuffer frame) {
      if (channel != null && monitored != null) {
        channel.received(monitored, frame);
      } else {
        greeted(Frames.readHello(frame));
      }
    }

    private void greeted(Hello hello) {
      String refusal = whyRefused(hello, connection);
      if (refusal != null) {
        LOG.debug("a connection from {} is refused: {}", hello.from(), refusal);
        connection.send(Frames.refusal(refusal));
        reject();
        return;
      }
      notAdmitted.remove(this);
      int version = Math.min(hello.version(), Frames.VERSION);
      connection.send(Frames.write(new Frames.Welcome(version, bootId)));
      learn(hello.from(), hello.own());
      PeerChannel admitted = neighbour(hello.from()).channel(hello.traffic());
      channel = admitted;
      monitored = admitted.add(connection, hello.bootId());
    }

    @Override
    public void closed(String reason) {
      notAdmitted.remove(this);
      if (channel != null && monitored != null) {
        channel.closed(monitored);
      }
    }
  }

  /** Returns the reason for rejecting the connection, or null to accept it. */
  private @Nullable String whyRefused(Hello hello, Connection connection) {
    if (!hello.to().equals(self)) {
      return "this is " + self + ", not " + hello.to();
    }
    if (!hello.secret().equals(own.secret())) {
      return "not by the secret of this process";
    }
    if (hello.version() < Frames.OLDEST_VERSION) {
      return Frames.supportedVersions() + ", not " + hello.version();
    }
    return closed ? "the process is ending" : connection.objection(hello.from());
  }
}
