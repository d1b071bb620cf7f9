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
 * The connections of this process to others. All of it runs on the thread of its {@link
 * Connections}, but for what says otherwise.
 *
 * <p>A process is known by its Artery address. Where it listens, and by which secret it lets others
 * in, is learnt over Artery, and from processes that connect.
 */
public final class TcpTransport {
  /** How long an answer, and a connection, may take: an election timeout, in ticks. */
  static final int PATIENCE = 8;

  private static final Logger LOG = LoggerFactory.getLogger(TcpTransport.class);

  /** Receives what this transport hears, and answers what it does not know. */
  public interface Surroundings {

    /** A message for an actor of this process. */
    void deliver(String process, ByteBuffer message);

    /** Nobody knows where that process listens, or it could not be reached there. */
    void ask(String process);

    /** A process has closed its last connection for urgent messages: it may have died. */
    void closedBy(String process);

    /** Names the processes to which there is to be a connection though nobody speaks to them. */
    void forEachKept(Consumer<String> action);

    /** Where a process listens has been learnt, or has changed. */
    void learnt(String process, ListenAddress place);

    /** A connection could not be opened, or was refused. */
    default void unreachable(String process, String reason) {
      ask(process);
    }

    /** A message is lost. */
    default void dropped(Transport.Drop why) {}

    /** The result of {@link TcpTransport#answers} has changed. */
    default void contactChanged(String process) {}

    /** There is a connection. */
    default void reached(String process) {}

    /** Nothing is known of a process any more that was not spoken to for long. */
    default void forgotten(String process) {}
  }

  /** Another process, and what leads there. */
  private static final class Neighbour {
    private final String process;
    private final PeerChannel urgent;
    private final PeerChannel bulk;
    private @Nullable ListenAddress place;

    /** When it was last spoken to, or about. */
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
   * @param bootId the random number of this start of the process
   * @param own where it listens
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
   * The time, in ticks: while this process stands still it does too, so that nobody is thought
   * silent for that.
   */
  long now() {
    return now;
  }

  /** Of two processes that both opened a connection, one speaks by that of the other. */
  boolean follows(String process) {
    return self.compareTo(process) > 0;
  }

  /** Whether there is a connection. On any thread. */
  boolean isOpen(String process) {
    Neighbour known = neighbours.get(process);
    return known != null && (known.urgent.isOpen() || known.bulk.isOpen());
  }

  /** The processes to which there is a connection. On any thread. */
  List<String> connected() {
    return neighbours.keySet().stream().filter(this::isOpen).toList();
  }

  /**
   * Whether a process answers on its connection for urgent messages. A restart of that process
   * always makes the result false for a moment. On any thread.
   */
  public boolean answers(String process) {
    Neighbour known = neighbours.get(process);
    return known != null && known.urgent.answers();
  }

  /** As {@link Transport#refuses}. On any thread. */
  boolean refuses(String process) {
    Neighbour known = neighbours.get(process);
    return known != null && known.urgent.refuses();
  }

  /** As {@link Transport#bootId}. On any thread. */
  long bootId(String process) {
    Neighbour known = neighbours.get(process);
    return known == null ? 0 : known.urgent.bootId();
  }

  /** Sees to it that there will be a connection for such messages. */
  void open(String process, Traffic traffic) {
    neighbour(process).channel(traffic).open();
  }

  /** Sends a message; false if there is no connection for it: then Artery has to carry it. */
  public boolean send(String process, OutgoingMessage outgoing) {
    return send(process, Traffic.of(outgoing.message()), outgoing);
  }

  /**
   * While the connection for such messages is not there, they go by the other one: after a cut
   * Artery may be stuck for long.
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
        .ifPresent(
            longestAgo -> {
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

  /** Else the first that is said after a cut would go by Artery, which may be stuck for long. */
  private void keep(String process) {
    Neighbour neighbour = neighbour(process);
    neighbour.urgent.open();
    neighbour.bulk.open();
  }

  private void forEachChannel(Consumer<PeerChannel> action) {
    neighbours
        .values()
        .forEach(
            neighbour -> {
              action.accept(neighbour.urgent);
              action.accept(neighbour.bulk);
            });
  }

  /** Ends all connections; none is opened any more. */
  void close() {
    closed = true;
    forEachChannel(PeerChannel::close);
    List.copyOf(notAdmitted).forEach(IncomingConnection::reject);
  }

  // --- where others are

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

  /** A process has said where it listens. */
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

  // --- what is said

  byte[] hello(String process, Traffic traffic, Secret secret) {
    return Frames.write(new Hello(Frames.VERSION, self, bootId, process, traffic, secret, own));
  }

  /** A frame has arrived that is no greeting and no answer. */
  void deliver(String process, ByteBuffer frame) {
    byte type = frame.get(frame.position());
    try {
      if (type == Frames.MESSAGE) {
        surroundings.deliver(process, frame);
      } else if (type == Frames.BATCH) {
        MessageBatch.forEach(frame, message -> deliver(process, message));
      } else if (type != Frames.QUESTION) {
        throw new MalformedBytesException("no frame begins with " + type);
      }
    } catch (MalformedBytesException malformed) {
      surroundings.dropped(Transport.Drop.MALFORMED);
      LOG.warn("a message of {} is dropped: {}", process, malformed.getMessage());
    }
  }

  // --- who connects

  /** Another process has connected; it has to say who it is. */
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
      // It speaks first.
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
        LOG.debug("a connection of {} is refused: {}", hello.from(), refusal);
        connection.send(Frames.refusal(refusal));
        reject();
        return;
      }
      notAdmitted.remove(this);
      int version = Math.min(hello.version(), Frames.VERSION);
      connection.send(Frames.write(new Frames.Welcome(version, bootId)));
      connection.useVersion(version);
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

  /** Null if the connection is admitted. */
  private @Nullable String whyRefused(Hello hello, Connection connection) {
    if (!hello.to().equals(self)) {
      return "this is " + self + ", not " + hello.to();
    }
    if (!hello.secret().equals(own.secret())) {
      return "not by the secret of this process";
    }
    if (hello.version() < Frames.OLDEST_VERSION) {
      return Frames.onlySpoken() + ", not " + hello.version();
    }
    return closed ? "the process is ending" : connection.objection(hello.from());
  }
}
