package io.pekkoraft.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.layout.Pieces;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One run of a process on a {@link VirtualNetwork}. It owns a transport and records the transport's
 * events.
 */
final class VirtualProcess implements Connections, TcpTransport.Surroundings {
  static final long PATIENCE = 500_000_000;
  static final long MAX_WAITING = 1 << 20;
  static final int MOST_KNOWN = 20;

  final VirtualNetwork network;
  final String name;
  final ListenAddress place;

  /** The received messages, as {@code sender: text}. */
  final List<String> heard = new ArrayList<>();

  /** The reasons for failed connection attempts. */
  final List<String> obstacles = new ArrayList<>();

  /** The reasons for dropped messages. */
  final List<Transport.Drop> dropped = new ArrayList<>();

  /** The processes whose listen addresses the transport has requested. */
  final List<String> asked = new ArrayList<>();

  /** The processes that must stay connected even without traffic. */
  final Set<String> kept = new TreeSet<>();

  /** The processes that the transport has evicted. */
  final List<String> forgotten = new ArrayList<>();

  /** The number of calls to {@link #closedBy}. */
  int closed;

  /** Handles incoming connections. */
  Function<Connection, Connection.Listener> acceptor;

  /** The number of connection attempts. */
  int connects;

  private final Deque<Runnable> missed = new ArrayDeque<>();
  private final Map<String, Long> askedNanos = new HashMap<>();
  private final TcpTransport transport;
  private boolean paused;
  private boolean over;

  VirtualProcess(VirtualNetwork network, String name) {
    this.network = network;
    this.name = name;
    int port = network.random().nextInt(1024, 65_536);
    this.place = new ListenAddress(name, port, Secret.random(network.random()));
    TcpSettings settings = new TcpSettings(PATIENCE, MAX_WAITING, MOST_KNOWN);
    long bootId = network.random().nextLong();
    transport = new TcpTransport(this, settings, this, address(name), bootId, place);
    acceptor = transport::accept;
    network.started(this);
  }

  static String address(String name) {
    return "pekko://shop@" + name + ":2551";
  }

  private static String name(String address) {
    return address.substring("pekko://shop@".length(), address.indexOf(":2551"));
  }

  TcpTransport transport() {
    return transport;
  }

  /** Sends an urgent message, and returns whether a direct connection took it. */
  boolean say(String to, String text) {
    return say(to, text, Traffic.URGENT);
  }

  boolean say(String to, String text, Traffic traffic) {
    boolean[] sent = new boolean[1];
    Pieces body = Pieces.of(text.getBytes(UTF_8));
    OutgoingMessage outgoing =
        new OutgoingMessage("inbox", text, new byte[] {Frames.MESSAGE}, body);
    run(() -> sent[0] = transport.send(address(to), traffic, outgoing));
    return sent[0];
  }

  boolean isOpen(String to) {
    return transport.isOpen(address(to));
  }

  void run(Runnable code) {
    if (paused) {
      missed.add(code);
    } else if (!over) {
      code.run();
    }
  }

  void pause() {
    paused = true;
  }

  /** Ends a pause, and runs the tasks that were queued during it. */
  void resume() {
    paused = false;
    while (!missed.isEmpty()) {
      run(missed.remove());
    }
  }

  void end(boolean silently) {
    over = true;
    network.ended(this, silently);
  }

  // --- callbacks of the transport

  @Override
  public Connection connect(String host, int port, Connection.Listener listener) {
    connects++;
    return network.connect(this, host + ":" + port, listener);
  }

  @Override
  public boolean isHere() {
    return true;
  }

  @Override
  public void execute(Runnable task) {
    network.after(0, () -> run(task));
  }

  @Override
  public void every(long intervalNanos, Runnable task) {
    network.after(
        intervalNanos,
        () ->
            run(() -> {
              task.run();
              every(intervalNanos, task);
            }));
  }

  @Override
  public void deliver(String process, ByteBuffer message) {
    String text = UTF_8.decode(message).toString().substring(1);
    heard.add(describe(name(process), text));
  }

  /** A message as it appears in {@link #heard}. */
  static String describe(String sender, String text) {
    return sender + ": " + (text.length() > 100 ? text.length() + " characters" : text);
  }

  /** Simulates the rate-limited exchange of listen addresses over Artery. */
  @Override
  public void ask(String process) {
    String other = name(process);
    asked.add(other);
    Long before = askedNanos.get(other);
    if (before != null && network.nowNanos() - before < PATIENCE) {
      return;
    }
    askedNanos.put(other, network.nowNanos());
    tellPlace(other, true);
  }

  private void tellPlace(String to, boolean question) {
    if (!network.isCut(name, to)) {
      network.after(1_000_000, () -> network.tell(to, this, question));
    }
  }

  void told(VirtualProcess by, boolean question) {
    run(() -> {
      transport.learn(address(by.name), by.place);
      if (question) {
        tellPlace(by.name, false);
      }
    });
  }

  @Override
  public void unreachable(String process, String reason) {
    obstacles.add(reason);
    ask(process);
  }

  @Override
  public void dropped(Transport.Drop why) {
    dropped.add(why);
  }

  @Override
  public void closedBy(String process) {
    closed++;
  }

  @Override
  public void forEachKept(Consumer<String> action) {
    kept.forEach(other -> action.accept(address(other)));
  }

  @Override
  public void learnt(String process, ListenAddress where) {}

  @Override
  public void forgotten(String process) {
    forgotten.add(name(process));
  }
}
