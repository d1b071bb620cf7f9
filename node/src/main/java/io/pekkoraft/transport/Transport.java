package io.pekkoraft.transport;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.transport.artery.Part;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.jspecify.annotations.Nullable;

/**
 * Carries what pekko-raft itself says to other processes. Messages may be lost, come twice, and
 * overtake each other; nothing waits. Safe to use from any thread.
 */
public interface Transport {

  /** The largest message that is carried whatever carries it. */
  int MAX_BYTES = Part.MAX_MESSAGE_BYTES;

  /** Why a message was dropped here. */
  enum Drop {
    /** Too much waits for the connection already. */
    TOO_MUCH_WAITS,
    /** It cannot be read. */
    MALFORMED,
    /** Another process than its sender's has said it. */
    OTHER_PROCESS
  }

  /** The transport of an actor system: one for all of its groups. */
  static Transport of(ActorSystem<?> system) {
    return TransportExtension.ID.apply(system);
  }

  /**
   * Begins to listen for other processes, before anybody speaks to them. Does nothing if it does
   * already. Blocks.
   *
   * @param directory where it is remembered who listens where; null if nowhere
   * @throws IllegalStateException if it cannot listen as it is configured; names the key
   */
  static void open(ActorSystem<?> system, @Nullable Storage directory) {
    TransportExtension.ID.apply(system).open(directory);
  }

  /**
   * An actor of another process, to be kept by who speaks to it often.
   *
   * @param process Artery address of its actor system, as {@code pekko://system@host:port}
   * @param actor its name below {@code /system}
   * @throws IllegalArgumentException if {@code process} is no address
   */
  Recipient recipient(String process, String actor);

  /**
   * Starts an actor that hears what other processes tell the one of this name below {@code
   * /system}.
   *
   * @param messages what it may be told; what it tells itself may be anything else
   * @param speaker who may say it: a message of any other process is dropped, whatever brings it
   */
  <T, M extends T> ActorRef<T> start(
      Behavior<T> behavior, String name, Props props, Class<M> messages, Speaker<M> speaker);

  /** Knows from which process a message has to come. */
  interface Speaker<M> {

    /**
     * Called by any thread.
     *
     * @return Artery address of the process that the sender named in the message is; null if none
     *     may say it
     */
    @Nullable String of(M message);

    /** This process has said it instead: the message is dropped. Called by any thread. */
    default void saidBy(String process, M message) {}
  }

  /**
   * Keeps connections to some processes, whether anybody speaks to them or not, and tells when one
   * of them has closed its own, as happens when it dies.
   *
   * @param processes asked again and again for their addresses; may name this one
   * @param closed called with the address; must not block
   * @return ends that
   */
  default Runnable watch(
      Supplier<? extends Collection<String>> processes, Consumer<String> closed) {
    return watch(processes, closed, () -> {});
  }

  /**
   * As {@link #watch(Supplier, Consumer)}.
   *
   * @param contactChanged called when {@link #answers} has changed for one of the processes; must
   *     not block
   */
  Runnable watch(
      Supplier<? extends Collection<String>> processes,
      Consumer<String> closed,
      Runnable contactChanged);

  /**
   * Whether the process at this Artery address has a connection, and has not been silent on it for
   * an election timeout. The transport asks it even if nobody else has anything to say.
   */
  boolean answers(String process);

  /**
   * The random number of the start of the process at this Artery address, or 0 unless that process
   * {@link #answers}.
   */
  long bootId(String process);

  /**
   * Whether the process at this Artery address has closed its connection, and its machine has
   * refused a later one. That is what a crash looks like, and never a freeze or lost packets.
   */
  boolean refuses(String process);

  /** Whether there is a connection to the process at this Artery address: Artery is not needed. */
  boolean isConnected(String process);

  /** Whether direct connections are in use. Otherwise Artery carries everything. */
  boolean usesConnections();

  /** Whether the calling thread serves the direct connections. In a simulation, it always does. */
  boolean isOnLoop();

  /** The Artery addresses of all processes to which there is a connection. */
  List<String> connected();

  /** How many messages were dropped for this reason since the start. */
  long dropped(Drop why);

  /**
   * Seconds until the certificate that this process shows to others expires. NaN without TLS, and
   * before the transport is open.
   */
  double certificateSecondsLeft();

  /** What carries messages to the process at this Artery address, and why, for people. */
  String describe(String process);

  /**
   * Explains a quarantine by Artery that cuts this process off from the one at this Artery address,
   * and says what to do. Empty if there is none, or if a connection makes Artery unnecessary.
   */
  String describeQuarantine(String process);

  /**
   * Pekko Cluster has downed the process with this UID, and will quarantine it when it removes it.
   * That is no fault, so it is not logged.
   */
  void expectQuarantine(long uid);

  /** An actor of another process. */
  interface Recipient {

    /**
     * @throws IllegalArgumentException if the message cannot be serialized
     */
    void tell(Object message);
  }
}
