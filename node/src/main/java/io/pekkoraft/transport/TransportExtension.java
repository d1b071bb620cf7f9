package io.pekkoraft.transport;

import com.typesafe.config.Config;
import io.netty.channel.Channel;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.time.Termination;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.Transport.Recipient;
import io.pekkoraft.transport.Transport.SenderResolver;
import io.pekkoraft.transport.artery.Part;
import io.pekkoraft.transport.artery.PartsActor;
import io.pekkoraft.transport.artery.Reconnector;
import io.pekkoraft.transport.artery.ShutdownLimit;
import io.pekkoraft.transport.dns.HostResolver;
import io.pekkoraft.transport.loop.Loop;
import io.pekkoraft.transport.tls.CertificateExpiry;
import io.pekkoraft.transport.tls.OpenRemoting;
import io.pekkoraft.transport.tls.SecretProbe;
import io.pekkoraft.transport.tls.Tls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.remote.RARP;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Transport} of an actor system. It uses direct TCP connections, and falls back to
 * Artery for processes that are not connected.
 */
final class TransportExtension implements Transport, Extension {
  static final Id ID = new Id();

  /**
   * The number of election timeouts for which a failure to connect is tolerated without a warning,
   * because the other process may still be starting.
   */
  private static final int TOLERATED = 20;

  private static final int MAX_KNOWN_PROCESSES = 1_000;

  static final class Id extends ExtensionId<TransportExtension> {
    @Override
    public TransportExtension createExtension(ActorSystem<?> system) {
      return new TransportExtension(system);
    }
  }

  private final ActorSystem<?> system;
  private final TimeAndChance world;
  private final Drops drops = new Drops();
  private final MessageFrames messages;
  private final Watchers watchers = new Watchers();
  private final Address own;
  private final Duration tolerated;
  private final ConnectionProblems problems;
  private final Quarantines quarantines;

  /** Generates the ids of messages that are split for Artery. */
  private final AtomicLong numbers;

  private volatile @Nullable Opened opened;
  private volatile @Nullable CertificateExpiry expiry;
  private volatile @Nullable Mismatches mismatches;

  /** Whether the actors for Artery run. They outlast an attempt to open that cannot bind a port. */
  private boolean usesArtery;

  /**
   * @param tcp null if only Artery is used
   */
  private record Opened(@Nullable TcpTransport tcp) {}

  private TransportExtension(ActorSystem<?> system) {
    this.system = system;
    world = TimeAndChance.of(system);
    messages = new MessageFrames(system, drops);
    own = ((ExtendedActorSystem) Adapter.toClassic(system)).provider().getDefaultAddress();
    Duration patience = system.settings().config().getDuration("pekko-raft.election-timeout");
    tolerated = patience.multipliedBy(TOLERATED);
    problems = new ConnectionProblems(world::monotonicNanos, tolerated.toNanos());
    quarantines = new Quarantines(system);
    numbers = new AtomicLong(world.newBootId());
  }

  // --- start and shutdown

  private @Nullable TcpTransport tcp() {
    Opened present = opened;
    return present == null ? open(null) : present.tcp();
  }

  synchronized @Nullable TcpTransport open(@Nullable Storage directory) {
    Opened present = opened;
    if (present == null) {
      Config config = system.settings().config().getConfig("pekko-raft");
      boolean isWanted = own.host().isDefined() && config.getBoolean("lane.enabled");
      ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(system);
      SSLEngineProvider engines = Tls.provider(classic);
      if (engines != null && Tls.usesKeyStores(system.settings().config()) && expiry == null) {
        expiry = Tls.watchExpiry(classic, engines);
      }
      if (OpenRemoting.listens(classic)) {
        mismatches = new Mismatches(system, new SecretProbe(engines), world::monotonicNanos);
      }
      if (own.host().isDefined() && !usesArtery) {
        startOnArtery(config);
        usesArtery = true;
      }
      present = new Opened(isWanted ? open(config, directory, engines) : null);
      opened = present;
      if (own.host().isDefined() && !isWanted) {
        answerThatTcpIsDisabled();
      }
    }
    return present.tcp();
  }

  private void startOnArtery(Config config) {
    quarantines.listen();
    ShutdownLimit.start(system);
    if (config.getBoolean("reconnect-remoting")) {
      Reconnector.start(system);
    }
    ActorRef<Object> unused =
        start(
            PartsActor.create(messages::deliver, world::monotonicNanos, tolerated),
            PartsActor.NAME,
            Props.empty(),
            Part.class,
            Part::process);
  }

  private void answerThatTcpIsDisabled() {
    ActorRef<Object> unused =
        start(
            ListenAddressActor.create(
                new ListenAddressStatement(own.toString(), null, false),
                statement -> {},
                world::monotonicNanos,
                tolerated.toNanos()),
            ListenAddressActor.NAME,
            Props.empty(),
            ListenAddressStatement.class,
            ListenAddressStatement::process);
  }

  private TcpTransport open(
      Config config, @Nullable Storage directory, @Nullable SSLEngineProvider engines) {
    TcpSettings settings =
        new TcpSettings(
            config.getDuration("election-timeout").toNanos(), 64 << 20, MAX_KNOWN_PROCESSES);
    Executor blocking =
        system
            .dispatchers()
            .lookup(DispatcherSelector.fromConfig("pekko-raft.blocking-dispatcher"));
    ConnectionsSetup given = system.settings().setup().get(ConnectionsSetup.class).orElse(null);
    return given == null
        ? openSockets(
            config, settings, blocking, new ListenAddressFile(directory, blocking), engines)
        : open(given, settings, new ListenAddressFile(null, blocking));
  }

  private TcpTransport open(
      ConnectionsSetup given, TcpSettings settings, ListenAddressFile addressFile) {
    ListenAddress place =
        new ListenAddress(own.getHost().orElseThrow(), given.port(), Secret.random(world.random()));
    TcpTransport tcp = open(given.connections(), settings, place, addressFile);
    given.listen(tcp::accept);
    return tcp;
  }

  private TcpTransport openSockets(
      Config config,
      TcpSettings settings,
      Executor blocking,
      ListenAddressFile addressFile,
      @Nullable SSLEngineProvider engines) {
    ListenAddress before = addressFile.here();
    ListenSettings listening =
        ListenSettings.of(config.getConfig("lane"), own.getHost().orElseThrow(), arteryBindHost());
    Termination.release(system, addressFile::close);
    ServerSocketChannel bound = listening.bind(before);
    Termination.release(system, () -> close(bound));
    ListenAddress place =
        new ListenAddress(
            listening.host(),
            listening.announced(bound),
            before == null ? Secret.random(world.random()) : before.secret());
    addressFile.keepHere(place);

    long patience = settings.patienceNanos();
    Loop loop = Loop.of(Adapter.toClassic(system).eventStream());
    Termination.release(system, loop::release);
    Tls tls = engines == null ? null : new Tls(engines, blocking, settings.handshakeNanos());
    Sockets sockets =
        new Sockets(loop.thread(), blocking, HostResolver.ofThisMachine(patience), tls, patience);
    TcpTransport tcp = open(sockets, settings, place, addressFile);
    Channel server = sockets.listen(bound, tcp::accept);
    // Close before termination is reported, so that a restarted system can bind the same port.
    Termination.release(
        system,
        () -> {
          sockets.execute(tcp::close);
          boolean unused = server.close().awaitUninterruptibly(patience, TimeUnit.NANOSECONDS);
        });
    return tcp;
  }

  private static void close(ServerSocketChannel bound) {
    try {
      bound.close();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private TcpTransport open(
      Connections connections,
      TcpSettings settings,
      ListenAddress place,
      ListenAddressFile addressFile) {
    TcpCallbacks callbacks = new TcpCallbacks(addressFile);
    TcpTransport tcp =
        new TcpTransport(
            connections, settings, callbacks, own.toString(), world.newBootId(), place);
    connections.execute(() -> addressFile.others().forEach(tcp::learn));
    callbacks.addressActor =
        start(
            ListenAddressActor.create(
                new ListenAddressStatement(own.toString(), place, true),
                statement -> learn(tcp, statement),
                world::monotonicNanos,
                settings.patienceNanos()),
            ListenAddressActor.NAME,
            Props.empty(),
            ListenAddressStatement.class,
            ListenAddressStatement::process);
    return tcp;
  }

  private void learn(TcpTransport tcp, ListenAddressStatement statement) {
    String process = statement.process();
    ListenAddress place = statement.place();
    if (place == null) {
      problems.off(process);
    } else {
      problems.answered(process);
      tcp.connections().execute(() -> tcp.learn(process, place));
    }
  }

  private String arteryBindHost() {
    return ((RARP) RARP.apply(Adapter.toClassic(system)))
        .provider()
        .remoteSettings()
        .Artery()
        .Bind()
        .Hostname();
  }

  private final class TcpCallbacks implements TcpTransport.Surroundings {
    private final String self = own.toString();
    private final ListenAddressFile addressFile;
    private volatile @Nullable ActorRef<Object> addressActor;

    TcpCallbacks(ListenAddressFile addressFile) {
      this.addressFile = addressFile;
    }

    @Override
    public void deliver(String process, ByteBuffer message) {
      messages.deliver(process, message);
    }

    @Override
    public void dropped(Drop why) {
      drops.add(why);
    }

    @Override
    public void ask(String process) {
      ActorRef<Object> actor = addressActor;
      if (actor != null) {
        actor.tell(new ListenAddressActor.Ask(process));
      }
    }

    @Override
    public void closedBy(String process) {
      watchers.forEachOf(process, watcher -> watcher.closed().accept(process));
    }

    @Override
    public void contactChanged(String process) {
      watchers.forEachOf(process, watcher -> watcher.contactChanged().run());
    }

    @Override
    public void forEachKept(Consumer<String> action) {
      watchers.forEachProcess(process -> {
        if (!process.equals(self)) {
          action.accept(process);
        }
      });
    }

    @Override
    public void learnt(String process, ListenAddress place) {
      addressFile.keep(process, place);
    }

    @Override
    public void unreachable(String process, String reason) {
      quarantines.lookForSuccessor(process);
      problems.failed(process, reason);
      ask(process);
    }

    @Override
    public void reached(String process) {
      quarantines.forget(process);
      Mismatches known = mismatches;
      if (known != null) {
        known.reached(process);
      }
      problems.clear(process);
    }

    @Override
    public void forgotten(String process) {
      problems.clear(process);
    }
  }

  @Override
  public <T, M extends T> ActorRef<T> start(
      Behavior<T> behavior, String name, Props props, Class<M> heard, SenderResolver<M> senders) {
    ActorRef<T> started =
        system.systemActorOf(
            OverArtery.checked(
                behavior, heard, (from, m) -> messages.checkSender(from, name, senders, m)),
            name,
            props);
    messages.receive(name, started, heard, senders);
    return started;
  }

  @Override
  public Runnable watch(
      Supplier<? extends Collection<String>> processes,
      Consumer<String> closed,
      Runnable contactChanged) {
    return watchers.add(new Watchers.Watcher(processes, closed, contactChanged));
  }

  @Override
  public boolean answers(String process) {
    TcpTransport present = tcp();
    return present != null && present.answers(process);
  }

  @Override
  public boolean reaches(String process) {
    TcpTransport present = tcp();
    return present != null && present.reaches(process);
  }

  @Override
  public long bootId(String process) {
    TcpTransport present = tcp();
    return present == null ? 0 : present.bootId(process);
  }

  @Override
  public boolean refuses(String process) {
    TcpTransport present = tcp();
    return present != null && present.refuses(process);
  }

  @Override
  public boolean isConnected(String process) {
    TcpTransport present = tcp();
    return present != null && present.isOpen(process);
  }

  @Override
  public boolean usesConnections() {
    return tcp() != null;
  }

  @Override
  public boolean isOnLoop() {
    TcpTransport tcp = tcp();
    return tcp != null && tcp.connections().isHere();
  }

  @Override
  public List<String> connected() {
    TcpTransport present = tcp();
    return present == null ? List.of() : present.connected();
  }

  @Override
  public long dropped(Drop why) {
    return drops.count(why);
  }

  @Override
  public double certificateSecondsLeft() {
    CertificateExpiry watched = expiry;
    return watched == null ? Double.NaN : watched.secondsLeft();
  }

  @Override
  public String describe(String process) {
    if (process.equals(own.toString())) {
      return "this process";
    }
    String mismatch = describeMismatch(process);
    if (!mismatch.isEmpty()) {
      return "nothing: it " + mismatch;
    }
    String problem = problems.describe(process);
    return isConnected(process)
        ? "a connection"
        : tcp() == null
            ? "Artery: pekko-raft.lane.enabled is off"
            : "Artery: " + (problem.isEmpty() ? "there is no connection now" : problem);
  }

  @Override
  public String describeMismatch(String process) {
    Mismatches known = mismatches;
    return known == null ? "" : known.describe(process);
  }

  @Override
  public String describeQuarantine(String process) {
    String quarantine = quarantines.describe(process);
    return quarantine.isEmpty() || isConnected(process) ? "" : quarantine;
  }

  @Override
  public void expectQuarantine(long uid) {
    quarantines.expect(uid);
  }

  @Override
  public Recipient recipient(String process, String actor) {
    if (process.equals(own.toString())) {
      return OverArtery.recipient(system, process + "/system/" + actor);
    }
    TcpTransport present = tcp();
    if (present == null) {
      return byArtery(process, actor);
    }
    return new RemoteActor(
        present, process, actor, present.isOpen(process) ? null : byArtery(process, actor));
  }

  private Recipient byArtery(String process, String actor) {
    Recipient artery =
        new ArteryActor(
            OverArtery.recipient(system, process + "/system/" + actor),
            part -> OverArtery.recipient(system, process + "/system/" + PartsActor.NAME).tell(part),
            system.settings().config(),
            messages,
            own.toString(),
            actor,
            numbers::incrementAndGet);
    Mismatches watch = mismatches;
    return watch == null
        ? artery
        : message -> {
          artery.tell(message);
          watch.sent(process);
        };
  }

  /** A remote actor that is reached over a direct connection if possible, otherwise over Artery. */
  private final class RemoteActor implements Recipient {
    private final TcpTransport tcp;
    private final String process;
    private final String actor;

    /**
     * The recipient that sends over Artery. It is null until first needed, because resolving the
     * actor's path takes time and memory.
     */
    private volatile @Nullable Recipient artery;

    RemoteActor(TcpTransport tcp, String process, String actor, @Nullable Recipient artery) {
      this.tcp = tcp;
      this.process = process;
      this.actor = actor;
      this.artery = artery;
    }

    @Override
    public void tell(Object message) {
      Connections loop = tcp.connections();
      if (tcp.isOpen(process)) {
        OutgoingMessage outgoing =
            new OutgoingMessage(
                actor, message, messages.head(actor, message), messages.body(message));
        if (loop.isHere()) {
          send(outgoing);
        } else {
          loop.execute(() -> send(outgoing));
        }
      } else {
        artery().tell(message);
        loop.execute(() -> tcp.open(process, Traffic.of(message)));
      }
    }

    private Recipient artery() {
      Recipient resolved = artery;
      if (resolved == null) {
        resolved = byArtery(process, actor);
        artery = resolved;
      }
      return resolved;
    }

    private void send(OutgoingMessage outgoing) {
      if (!tcp.send(process, outgoing)) {
        artery().tell(outgoing.message());
      }
    }
  }
}
