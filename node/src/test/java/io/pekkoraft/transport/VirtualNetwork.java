package io.pekkoraft.transport;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates TCP connections between processes in virtual time. Once a partition has made a
 * connection lose a frame, that connection silently drops all later frames.
 */
final class VirtualNetwork {
  private static final long DELAY_NANOS = 1_000_000;

  /** Bytes arrive in pieces of this size. */
  private static final int PIECE = 16 << 10;

  private record Event(long nanos, long sequence, Runnable what) {}

  private final SplittableRandom random;
  private final PriorityQueue<Event> events =
      new PriorityQueue<>((one, other) ->
          one.nanos != other.nanos
              ? Long.compare(one.nanos, other.nanos)
              : Long.compare(one.sequence, other.sequence));
  private final Map<String, VirtualProcess> listening = new HashMap<>();
  private final Map<String, VirtualProcess> running = new HashMap<>();
  private final Set<String> cuts = new HashSet<>();
  private final List<End> ends = new ArrayList<>();
  private long standingNanos;
  private long mostDelayNanos = DELAY_NANOS;
  private long bytesPerSecond = 1L << 40;
  private long nowNanos;
  private long sequence;
  private boolean sendsBatches;
  private long batches;

  VirtualNetwork(long seed) {
    random = new SplittableRandom(seed);
  }

  SplittableRandom random() {
    return random;
  }

  long nowNanos() {
    return nowNanos;
  }

  void at(long nanos, Runnable what) {
    events.add(new Event(Math.max(nanos, nowNanos), sequence++, what));
  }

  void after(long nanos, Runnable what) {
    at(nowNanos + nanos, what);
  }

  void elapse(long nanos) {
    long end = nowNanos + nanos;
    while (!events.isEmpty() && events.peek().nanos <= end) {
      Event next = events.remove();
      nowNanos = next.nanos;
      next.what.run();
    }
    nowNanos = end;
  }

  // --- controls for tests

  /**
   * Makes new connections send through a real {@link Socket}, which batches the small messages that
   * are sent at the same virtual time. That makes a run several times slower.
   */
  void sendBatches() {
    sendsBatches = true;
  }

  void cut(String from, String to) {
    cuts.add(from + ">" + to);
  }

  void heal() {
    cuts.clear();
  }

  boolean isCut(String from, String to) {
    return cuts.contains(from + ">" + to);
  }

  void slowDown(long mostDelay, long bandwidth) {
    mostDelayNanos = mostDelay;
    bytesPerSecond = bandwidth;
  }

  /** Adds a constant delay to all traffic, as a router with a permanently full queue does. */
  void congest(long nanos) {
    standingNanos = nanos;
  }

  /** Makes the existing connections drop all frames in one direction. */
  void silence(String from, String to) {
    for (End end : ends) {
      if (end.owner.name.equals(from) && end.other().owner.name.equals(to)) {
        end.silent = true;
      }
    }
  }

  void started(VirtualProcess process) {
    running.put(process.name, process);
    listening.put(process.place.host() + ":" + process.place.port(), process);
  }

  /**
   * @param silently if true, peers see no close, as when the host disappears
   */
  void ended(VirtualProcess process, boolean silently) {
    running.remove(process.name, process);
    listening.values().remove(process);
    for (End end : List.copyOf(ends)) {
      if (end.owner == process) {
        if (silently) {
          end.closed = true;
          ends.remove(end);
        } else {
          end.close();
        }
      }
    }
  }

  /** Delivers a listen address, as Artery would. */
  void tell(String to, VirtualProcess by, boolean question) {
    VirtualProcess receiver = running.get(to);
    if (receiver != null) {
      receiver.told(by, question);
    }
  }

  /** Returns the number of connections that {@code owner} has open to {@code other}. */
  long connections(String owner, String other) {
    return ends.stream()
        .filter(end -> end.owner.name.equals(owner) && end.other().owner.name.equals(other))
        .count();
  }

  long connections() {
    return ends.size();
  }

  /** How many frames with several messages were sent. */
  long batches() {
    return batches;
  }

  private long delay() {
    return standingNanos + random.nextLong(DELAY_NANOS / 2, mostDelayNanos + 1);
  }

  // --- connections

  Connection connect(VirtualProcess from, String place, Connection.Listener listener) {
    End near = new End(from, listener);
    ends.add(near);
    after(delay(), () -> arriveAt(place, near));
    return near;
  }

  private void arriveAt(String place, End near) {
    String host = place.substring(0, place.indexOf(':'));
    if (near.closed || isCut(near.owner.name, host) || isCut(host, near.owner.name)) {
      return;
    }
    VirtualProcess target = listening.get(place);
    if (target == null) {
      after(
          delay(),
          () -> {
            near.hear(Connection.Listener::refused);
            near.breaks("refused");
          });
      return;
    }
    End far = new End(target, null);
    far.other = near;
    near.other = far;
    ends.add(far);
    after(
        delay(),
        () -> {
          near.hear(Connection.Listener::answered);
          near.hear(Connection.Listener::opened);
        });
    target.run(() -> far.listener = target.acceptor.apply(far));
  }

  /** One process's end of a connection. */
  final class End implements Connection {
    private final @Nullable TappedSocket tapped =
        sendsBatches ? new TappedSocket(this::carry) : null;
    private final VirtualProcess owner;
    private @Nullable End other;
    private Connection.@Nullable Listener listener;
    private boolean closed;
    private boolean silent;
    private long stuckBytes;
    private long freeNanos;
    private long lastArrival;

    End(VirtualProcess owner, Connection.@Nullable Listener listener) {
      this.owner = owner;
      this.listener = listener;
    }

    private End other() {
      return other == null ? this : other;
    }

    @Override
    public void send(byte[]... frame) {
      if (tapped == null) {
        ByteBuffer whole = ByteBuffer.allocate(Frames.length(frame));
        Arrays.stream(frame).forEach(whole::put);
        carry(whole.flip());
      } else {
        tapped.socket.send(frame);
        tapped.endTurn();
      }
    }

    @Override
    public void send(OutgoingMessage outgoing) {
      if (tapped == null) {
        Connection.super.send(outgoing);
      } else {
        tapped.socket.send(outgoing);
        after(0, tapped::endTurn);
      }
    }

    private void carry(ByteBuffer frame) {
      End to = other;
      if (closed || to == null) {
        return;
      }
      if (isCut(owner.name, to.owner.name)) {
        silent = true;
        to.silent = true; // the reverse direction stalls without TCP acknowledgements
      }
      if (silent) {
        stuckBytes += frame.remaining();
        return;
      }
      byte[] bytes = new byte[frame.remaining()];
      frame.get(bytes);
      batches += bytes[0] == Frames.BATCH ? 1 : 0;
      long delay = delay();
      for (int sent = PIECE; sent < bytes.length; sent += PIECE) {
        at(arrival(PIECE, delay), () -> to.hear(Connection.Listener::arriving));
      }
      at(
          arrival(bytes.length % PIECE, delay),
          () -> to.hear(hears -> hears.received(ByteBuffer.wrap(bytes))));
    }

    private long arrival(int bytes, long delay) {
      freeNanos = Math.max(freeNanos, nowNanos) + bytes * 1_000_000_000L / bytesPerSecond;
      lastArrival = Math.max(lastArrival, freeNanos + delay);
      return lastArrival;
    }

    @Override
    public long waitingBytes() {
      return stuckBytes + Math.max(0, freeNanos - nowNanos) / 1000 * bytesPerSecond / 1_000_000;
    }

    @Override
    public void close() {
      if (!closed) {
        if (tapped != null) {
          tapped.endTurn();
        }
        closed = true;
        ends.remove(this);
        End to = other;
        if (to != null && !silent && !isCut(owner.name, to.owner.name)) {
          at(arrival(0, delay()), () -> to.breaks("closed by the other end"));
        }
      }
    }

    private void hear(Consumer<Connection.Listener> what) {
      owner.run(() -> {
        if (!closed && listener != null) {
          try {
            what.accept(listener);
          } catch (RuntimeException malformed) {
            breaks(String.valueOf(malformed.getMessage()));
          }
        }
      });
    }

    void breaks(String reason) {
      hear(hears -> {
        close();
        hears.closed(reason);
      });
    }
  }
}
