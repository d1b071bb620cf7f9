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
 * The connections of a process on a simulated network. Messages on these connections suffer the
 * same network faults as all other messages. Control signals, such as opening and closing a
 * connection, have a fixed delay, so that they consume no random numbers.
 */
@InternalApi
public final class Wires implements Connections {
  /** The one-way delay of a control signal. */
  public static final long DELAY_NANOS = 300_000;

  /** A machine, which outlives its processes. */
  public interface Host {

    /** Returns the connections of the running process, or null if there is no process. */
    @Nullable Wires wires();

    /** Returns whether the link to the given machine is cut. */
    boolean isCut(Host to);

    /** Returns whether a firewall answers the connections to this machine with resets. */
    default boolean isRefusing() {
      return false;
    }

    /** Returns whether a running process also listens on this port, as Artery does. */
    default boolean hasOtherListener(int port) {
      return false;
    }
  }

  /** The process that owns the connections, from its start to its end. */
  public interface Owner {
    Host host();

    /** Returns the machine with this name. */
    Host host(String name);

    /** Returns whether the process has ended. */
    boolean isOver();

    /** Runs a task in this process now. If the process is paused, the task runs when it resumes. */
    void run(Runnable task);

    /** Runs a task in this process after the current task. */
    void execute(Runnable task);

    /** Runs a task in this process after a delay, which is measured on the process's own clock. */
    void after(long ownNanos, Runnable task);

    /** Runs a task after a delay, even if this process is paused or has ended. */
    void outside(long afterNanos, Runnable what);

    /** Sends a message on a connection, and calls {@link Wire#carried} when the message arrives. */
    void send(Host to, OutgoingMessage letter, Wire by);

    /** Returns the number of bytes that are queued for the given machine. */
    default long waitingBytes(Host to) {
      return 0;
    }
  }

  private final Owner owner;
  private final int port;
  private final Set<Wire> open = new LinkedHashSet<>();
  private @Nullable Function<Connection, Connection.Listener> acceptor;

  public Wires(Owner owner, int port) {
    this.owner = owner;
    this.port = port;
  }

  /**
   * Starts to accept connections.
   *
   * @param accept returns the listener for each new connection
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
    if (!host.isRefusing() && (owner.host().isCut(host) || host.isCut(owner.host()))) {
      return;
    }
    Wires there = host.isRefusing() ? null : host.wires();
    if (there != null && host.hasOtherListener(to)) {
      near.hear(Connection.Listener::opened);
      return;
    }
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
    owner.outside(
        DELAY_NANOS,
        () -> {
          near.hear(Connection.Listener::answered); // also if the other process is frozen
          near.hear(Connection.Listener::opened);
        });
  }

  /** Closes all connections, as the operating system does when a process ends. */
  public void closeAll() {
    List.copyOf(open).forEach(Wire::close);
  }

  /**
   * Drops all data that this process sends on its current connections to the given machine. Neither
   * end notices.
   */
  public void silence(Host to) {
    open.stream().filter(wire -> wire.leadsTo(to)).forEach(wire -> wire.silent = true);
  }

  /** Breaks the current connections to a machine. Both ends notice. */
  public void breakOff(Host to) {
    List.copyOf(open).stream()
        .filter(wire -> wire.leadsTo(to))
        .forEach(wire -> {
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

  /** This process's end of a connection. */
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

    /** Returns whether the connection is open but drops all outgoing data. */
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
        silent = true; // TCP delivers nothing that follows a lost segment
        return;
      }
      owner.outside(
          DELAY_NANOS,
          () -> {
            if (!to.owner().isOver()) {
              what.accept(to);
            } else if (there.wires() != null) {
              breaks("unknown there"); // the peer has rebooted and resets the connection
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
     * Called when a message has arrived at the other end.
     *
     * @return false if that end is closed, so that the message is lost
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
      owner.run(() -> {
        if (!closed && listener != null) {
          what.accept(listener);
        }
      });
    }

    private void breaks(String reason) {
      hear(hears -> {
        closed = true;
        open.remove(this);
        hears.closed(reason);
      });
    }
  }
}
