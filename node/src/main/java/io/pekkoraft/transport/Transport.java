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
 * Sends pekko-raft's own messages to other processes. Messages may be lost, duplicated or
 * reordered. Sending never blocks. Thread-safe.
 */
public interface Transport {

  /** The maximum message size that both direct connections and Artery support. */
  int MAX_BYTES = Part.MAX_MESSAGE_BYTES;

  /** Why this process has dropped a message. */
  enum Drop {
    /** The connection's send queue is full. */
    TOO_MUCH_WAITS,
    /** The message cannot be decoded. */
    MALFORMED,
    /** The message names a sender, but did not come from that sender's process. */
    OTHER_PROCESS
  }

  /** The transport of an actor system: one for all of its groups. */
  static Transport of(ActorSystem<?> system) {
    return TransportExtension.ID.apply(system);
  }

  /**
   * Starts listening for other processes, if not listening yet. Call this before sending messages.
   * Blocks.
   *
   * @param directory the directory in which the listen addresses of this process and its peers are
   *     stored, or null not to store them
   * @throws IllegalStateException if listening fails; the message names the setting
   */
  static void open(ActorSystem<?> system, @Nullable Storage directory) {
    TransportExtension.ID.apply(system).open(directory);
  }

  /**
   * Returns a recipient for a remote actor. Callers that send often should cache it.
   *
   * @param process Artery address of its actor system, as {@code pekko://system@host:port}
   * @param actor its name below {@code /system}
   * @throws IllegalArgumentException if {@code process} is not a valid address
   */
  Recipient recipient(String process, String actor);

  /**
   * Starts an actor below {@code /system}, and registers it to receive remote messages.
   *
   * @param messages the type of its remote messages; local messages may have other types
   * @param senders identifies each message's expected process; messages from other processes are
   *     dropped
   */
  <T, M extends T> ActorRef<T> start(
      Behavior<T> behavior, String name, Props props, Class<M> messages, SenderResolver<M> senders);

  /** Determines the process from which a message must come. */
  interface SenderResolver<M> {

    /**
     * Returns the Artery address of the sender that the message names, or null to reject the
     * message. Called by any thread.
     */
    @Nullable String of(M message);

    /** Called, by any thread, when a message is dropped because it came from the wrong process. */
    default void onWrongProcess(String process, M message) {}
  }

  /**
   * Keeps connections to some processes even without traffic, and reports when a process closes its
   * connection, for example because it died.
   *
   * @param processes supplies the Artery addresses to watch, and is polled regularly. The addresses
   *     may include the local one
   * @param closed called with the address of a process that has closed its connection; must not
   *     block
   * @return an action that ends the watch
   */
  default Runnable watch(
      Supplier<? extends Collection<String>> processes, Consumer<String> closed) {
    return watch(processes, closed, () -> {});
  }

  /**
   * Like {@link #watch(Supplier, Consumer)}, with a callback for changes in reachability.
   *
   * @param contactChanged called when {@link #answers} has changed for one of the processes; must
   *     not block
   */
  Runnable watch(
      Supplier<? extends Collection<String>> processes,
      Consumer<String> closed,
      Runnable contactChanged);

  /**
   * Returns whether the process at this Artery address is connected and has responded within an
   * election timeout. The transport pings idle connections.
   */
  boolean answers(String process);

  /**
   * Returns whether the process {@link #answers}, or is silent while its host accepts connections
   * for it, as for a frozen process. In both cases the network between the two is intact.
   */
  boolean reaches(String process);

  /**
   * Returns the boot id of the process at this Artery address, or 0 if {@link #answers} is false
   * for that process.
   */
  long bootId(String process);

  /**
   * Returns whether the process at this Artery address has closed its connection, and its host has
   * refused a new one. This indicates a crash; a pause or packet loss never causes it.
   */
  boolean refuses(String process);

  /** Returns whether there is a direct connection to the process at this Artery address. */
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
   * Seconds until the certificate that this process shows to others expires. NaN without key
   * stores, and before the transport is open.
   */
  double certificateSecondsLeft();

  /**
   * Returns a human-readable explanation of how messages reach the process at this Artery address.
   */
  String describe(String process);

  /**
   * Says how the secret of the process at this Artery address differs from this process's, and what
   * to do, in words that follow its name. Returns an empty string if no difference is known.
   */
  String describeMismatch(String process);

  /**
   * Describes the Artery quarantine between this process and the given one, and says how to end it.
   * Returns an empty string if there is no quarantine, or if a direct connection makes Artery
   * unnecessary.
   */
  String describeQuarantine(String process);

  /**
   * Suppresses the warning about a quarantine of the process with this UID. This is meant for a
   * process that has been downed: Pekko Cluster always quarantines such a process when it removes
   * it, so no warning is needed.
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
