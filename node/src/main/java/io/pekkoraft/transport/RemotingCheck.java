package io.pekkoraft.transport;

import com.typesafe.config.Config;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.transport.tls.OpenRemoting;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Validates Artery's settings before a member starts.
 *
 * <p>Compression of actor references must be off. If a message reaches a restarting system before
 * the member's actor exists, its path resolves to an empty reference. Artery can then put that
 * empty reference into its compression table and advertise it to the sender. All later messages
 * from that sender go to dead letters.
 */
public final class RemotingCheck {
  private static final String KEY = "pekko.remote.artery.advanced.compression.actor-refs.max";
  private static final String FRAME = "pekko.remote.artery.advanced.maximum-frame-size";
  private static final String LARGE_FRAME = "pekko.remote.artery.advanced.maximum-large-frame-size";
  private static final String LARGE = "pekko.remote.artery.large-message-destinations";
  private static final String MEMBER = "/system/" + MemberActors.NAME_PREFIX;

  /** The maximum size of a message without its entries or snapshot data. */
  private static final int MESSAGE_OVERHEAD_BYTES = 8 << 10;

  /** The maximum size of an entry without its command. */
  private static final int ENTRY_OVERHEAD_BYTES = 8;

  /** The size of the largest message that a setting allows, split into payload and overhead. */
  private record Largest(String key, long bytes, long overhead) {
    long sum() {
      return bytes + overhead;
    }
  }

  private RemotingCheck() {}

  /**
   * @throws IllegalStateException if remoting is enabled and compresses actor references, or if
   *     {@link OpenRemoting} refuses it
   */
  public static void check(ActorSystem<?> system) {
    OpenRemoting.check(system);
    Config config = system.settings().config();
    if (isRemote(config) && !config.getString(KEY).equalsIgnoreCase("off")) {
      throw new IllegalStateException(
          "a member of pekko-raft needs "
              + KEY
              + " = off: with compression of actor references a restarted member can permanently"
              + " lose its leader's messages. Set it in the configuration of the actor system; it"
              + " adds a few bytes to each message");
    }
  }

  private static boolean isRemote(Config config) {
    return !config.getString("pekko.actor.provider").equals("local");
  }

  /**
   * Checks that the largest messages between members fit into {@link Transport#MAX_BYTES} or into
   * Artery's maximum frame size, whichever is greater. Larger messages are dropped, so an oversized
   * entry would be retried forever and block all commits.
   *
   * @param group the group's name, or null if it is not known yet. If it is null and any group is
   *     configured to use Artery's large frame size, the check assumes that size
   * @throws IllegalStateException if a message may be too large. The exception names the settings
   *     to change
   */
  public static void checkSizes(
      ActorSystem<?> system, NodeSettings settings, @Nullable String group) {
    Config config = system.settings().config();
    if (!isRemote(config)) {
      return;
    }
    boolean anyIsLarge =
        group == null
            && config.getStringList(LARGE).stream().anyMatch(path -> path.startsWith(MEMBER));
    long frame =
        anyIsLarge
            ? config.getBytes(LARGE_FRAME)
            : frameBytes(config, MEMBER + (group == null ? "" : group));
    largest(settings)
        .forEach(message -> require(Math.max(frame, Transport.MAX_BYTES), message, group));
  }

  private static List<Largest> largest(NodeSettings settings) {
    long appendOverhead =
        MESSAGE_OVERHEAD_BYTES + (long) ENTRY_OVERHEAD_BYTES * settings.maxAppendEntries();
    return List.of(
        new Largest("max-append-bytes", settings.maxAppendBytes(), appendOverhead),
        new Largest("max-command-bytes", settings.maxCommandBytes(), MESSAGE_OVERHEAD_BYTES),
        new Largest("snapshot-part-bytes", settings.snapshotPartBytes(), MESSAGE_OVERHEAD_BYTES));
  }

  /** Returns the size of the largest message between members with these settings. */
  public static long largestMessageBytes(NodeSettings settings) {
    return largest(settings).stream().mapToLong(Largest::sum).max().orElseThrow();
  }

  /** Returns Artery's maximum frame size for an actor path, given without an address. */
  public static long frameBytes(Config config, String path) {
    boolean large =
        config.getStringList(LARGE).stream().anyMatch(destination -> covers(destination, path));
    return config.getBytes(large ? LARGE_FRAME : FRAME);
  }

  /**
   * Matches a path as Artery does. {@code *} matches one whole path element. In any element except
   * the first, a trailing {@code *} also matches the rest of the name. A final {@code **} matches
   * all descendants.
   */
  private static boolean covers(String destination, String path) {
    String[] wanted = destination.split("/", -1);
    String[] names = path.split("/", -1);
    for (int i = 0; i < wanted.length; i++) {
      String name = wanted[i];
      if (name.equals("**") && i == wanted.length - 1) {
        return names.length > i;
      }
      boolean open = name.equals("*") || (i > 1 && name.endsWith("*"));
      String start = open ? name.substring(0, name.length() - 1) : name;
      if (i >= names.length || !(open ? names[i].startsWith(start) : names[i].equals(name))) {
        return false;
      }
    }
    return wanted.length == names.length;
  }

  private static String remedy(long frame, Largest message) {
    if (frame > message.overhead()) {
      return "pekko-raft." + message.key() + " to " + (frame - message.overhead());
    }
    long left = frame - MESSAGE_OVERHEAD_BYTES - message.bytes();
    return "pekko-raft.max-append-entries to " + Math.max(1, left / ENTRY_OVERHEAD_BYTES);
  }

  private static void require(long frame, Largest message, @Nullable String group) {
    if (message.sum() > frame) {
      throw new IllegalStateException(
          ("pekko-raft.%s allows messages of %d bytes including headers, and any message larger"
               + " than %d is dropped. Set %s or less. Alternatively, on all members, raise %s to"
               + " at least %d or add \"%s%s\" to %s")
              .formatted(
                  message.key(),
                  message.sum(),
                  frame,
                  remedy(frame, message),
                  FRAME,
                  message.sum(),
                  MEMBER,
                  group == null ? "*" : group,
                  LARGE));
    }
  }
}
