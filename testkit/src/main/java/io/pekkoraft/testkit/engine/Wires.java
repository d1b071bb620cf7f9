package io.pekkoraft.testkit.engine;

import io.pekkoraft.transport.Connection;
import io.pekkoraft.transport.Connections;
import io.pekkoraft.transport.OutgoingMessage;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a process on a simulated network. A message on a connection is subject to the
 * network's faults like any other. Control signals between the two ends take a fixed time, so that
 * they draw nothing from the seed.
 */
@InternalApi
public final class Wires implements Connections {
  /** How long that takes one way. */
  public static final long DELAY_NANOS = 300_000;

  /** A machine, whatever runs on it. */
  public interface Host {

    /** Those of the process that runs there now; null if none does. */
    @Nullable Wires wires();

    /** Whether nothing that is sent from here arrives there. */
    boolean isCut(Host to);
  }

  /** One start of a process. */
  public interface Owner {
    Host host();

    /** The machine of this name. */
    Host host(String name);

    /** Whether the process has ended. */
    boolean isOver();

    /** Does something as this process, when it does not stand still. */
    void run(Runnable task);

    /** The same, when all that runs now is done. */
    void execute(Runnable task);

    /** The same at a later time, by the clock of this process. */
    void after(long ownNanos, Runnable task);

    /** Something that happens in the world, whatever becomes of this process. */
    void outside(long afterNanos, Runnable what);

    /** A message leaves by a connection; {@link Wire#carried} is to be called when it arrives. */
    void send(Host to, OutgoingMessage letter, Wire by);

    /** How many bytes of messages to there have not left yet. */
    default long waitingBytes(Host to) {
      return 0;
    }
  }

  private final Owner owner;
  private final int port;
  private final Set<Wire> open = new LinkedHashSet<>();
  private @Nullable Function<Connection, Connection.Listener> acceptor;

  /**
   * @param port by which others find this start of the process
   */
  public Wires(Owner owner, int port) {
    this.owner = owner;
    this.port = port;
  }

  /**
   * From now on others can connect.
   *
   * @param accept is told of each connection, and says who hears of it
   */
  public void listen(Function<Connection, Connection.Listener> accept) {
    acceptor = accept;
  }

  public int port() {
    return port;
  }

  @Override
  public Connection connect(String host, int to, Connection.Listener listener) {
    Wire near = new Wire();
    near.listener = listener;
    open.add(near);
    owner.outside(DELAY_NANOS, () -> arrive(near, owner.host(host), to));
    return near;
  }

  private void arrive(Wire near, Host host, int to) {
    if (owner.host().isCut(host) || host.isCut(owner.host())) {
      return;
    }
    Wires there = host.wires();
    Function<Connection, Connection.Listener> takes = there == null ? null : there.acceptor;
    if (there == null || takes == null || there.port != to) {
      near.hear(Connection.Listener::refused);
      near.breaks("refused");
      return;
    }
    Wire far = there.new Wire();
    far.other = near;
    near.other = far;
    there.open.add(far);
    there.owner.run(() -> far.listener = takes.apply(far));
    owner.outside(DELAY_NANOS, () -> near.hear(Connection.Listener::opened));
  }

  /** The process ends, and its machine tells the others so. */
  public void closeAll() {
    List.copyOf(open).forEach(Wire::close);
  }

  /** Present connections to that machine carry nothing more from here; nobody is told. */
  public void silence(Host to) {
    open.stream().filter(wire -> wire.leadsTo(to)).forEach(wire -> wire.silent = true);
  }

  /** Present connections to that machine break, and both ends hear it. */
  public void breakOff(Host to) {
    List.copyOf(open).stream()
        .filter(wire -> wire.leadsTo(to))
        .forEach(
            wire -> {
              Wire far = wire.other;
              wire.breaks("broken");
              if (far != null) {
                far.breaks("broken");
              }
            });
  }

  @Override
  public boolean isHere() {
    return true;
  }

  @Override
  public void execute(Runnable task) {
    owner.execute(task);
  }

  @Override
  public void every(long intervalNanos, Runnable task) {
    owner.after(
        intervalNanos,
        () -> {
          task.run();
          every(intervalNanos, task);
        });
  }

  /** The end of a connection that belongs to this process. */
  public final class Wire implements Connection {
    private @Nullable Wire other;
    private @Nullable Listener listener;
    private boolean closed;
    private boolean silent;

    private Wire() {}

    private Owner owner() {
      return owner;
    }

    private boolean leadsTo(Host host) {
      return other != null && other.owner().host().equals(host);
    }

    /** Whether what is sent now is lost for sure. */
    public boolean isSilent() {
      return silent && !closed;
    }

    @Override
    public void send(byte[]... frame) {
      byte[] whole = frame.length == 1 ? frame[0] : joined(frame);
      tell(far -> far.hear(hears -> hears.received(ByteBuffer.wrap(whole))));
    }

    private static byte[] joined(byte[]... frame) {
      ByteArrayOutputStream whole = new ByteArrayOutputStream();
      for (byte[] part : frame) {
        whole.writeBytes(part);
      }
      return whole.toByteArray();
    }

    private void tell(Consumer<Wire> what) {
      Wire to = other;
      if (to == null || closed || silent) {
        return;
      }
      Host there = to.owner().host();
      if (owner.host().isCut(there)) {
        silent = true; // what comes later would wait for what is lost
        return;
      }
      owner.outside(
          DELAY_NANOS,
          () -> {
            if (!to.owner().isOver()) {
              what.accept(to);
            } else if (there.wires() != null) {
              breaks("unknown there"); // to a machine that lost its power and is back
            }
          });
    }

    @Override
    public void send(OutgoingMessage letter) {
      Wire to = other;
      if (to != null && !closed) {
        owner.send(to.owner().host(), letter, this);
      }
    }

    /**
     * A message has arrived at the other end.
     *
     * @return false if that is closed: nobody hears it
     */
    public boolean carried() {
      Wire to = other;
      if (to == null || to.closed) {
        return false;
      }
      to.hear(Listener::arriving);
      return true;
    }

    @Override
    public long waitingBytes() {
      return other == null ? 0 : owner.waitingBytes(other.owner().host());
    }

    @Override
    public void close() {
      tell(far -> far.breaks("closed by the other end"));
      closed = true;
      open.remove(this);
    }

    private void hear(Consumer<Listener> what) {
      owner.run(
          () -> {
            if (!closed && listener != null) {
              what.accept(listener);
            }
          });
    }

    private void breaks(String reason) {
      hear(
          hears -> {
            closed = true;
            open.remove(this);
            hears.closed(reason);
          });
    }
  }
}
