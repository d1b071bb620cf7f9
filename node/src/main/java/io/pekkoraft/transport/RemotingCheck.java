package io.pekkoraft.transport;

import com.typesafe.config.Config;
import io.pekkoraft.role.NodeSettings;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Looks, before a member starts, whether Artery may compress actor references. Where it does, the
 * first message that reaches a restarting system before the member's actor is there can make all
 * later ones of that sender go to dead letters: the path resolves to an empty reference,
 * compression keeps that one and advertises it to the sender.
 */
public final class RemotingCheck {
  private static final String KEY = "pekko.remote.artery.advanced.compression.actor-refs.max";
  private static final String FRAME = "pekko.remote.artery.advanced.maximum-frame-size";
  private static final String LARGE_FRAME = "pekko.remote.artery.advanced.maximum-large-frame-size";
  private static final String LARGE = "pekko.remote.artery.large-message-destinations";
  private static final String MEMBER = "/system/" + MemberActors.NAME_PREFIX;

  /** What a message takes, at most, beside its entries or its part of a snapshot. */
  private static final int BYTES_BESIDE = 8 << 10;

  /** What an entry takes, at most, beside its command. */
  private static final int BYTES_BESIDE_COMMAND = 8;

  /** The largest message of a kind: what the setting of this key allows, and what comes with it. */
  private record Largest(String key, long bytes, long beside) {
    long sum() {
      return bytes + beside;
    }
  }

  private RemotingCheck() {}

  /**
   * @throws IllegalStateException if the system talks to others and compresses references; says
   *     what to set
   */
  public static void check(ActorSystem<?> system) {
    Config config = system.settings().config();
    if (isRemote(config) && !config.getString(KEY).equalsIgnoreCase("off")) {
      throw new IllegalStateException(
          "a member of pekko-raft needs "
              + KEY
              + " = off: with compression of actor references a restarted member can become deaf to"
              + " its leader for good. Set it in the configuration of the actor system; it costs"
              + " some bytes a message");
    }
  }

  private static boolean isRemote(Config config) {
    return !config.getString("pekko.actor.provider").equals("local");
  }

  /**
   * Looks whether all that the members of a group send each other is carried: by {@link Transport},
   * or as it fits into a frame of Artery. A larger message is dropped: a too large entry would be
   * asked for again and again, and its group commit nothing more.
   *
   * @param group its name, or null to look before it is known: then a group whose members get large
   *     frames is enough
   * @throws IllegalStateException if something may not fit; says what to set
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
    long besideEntries = BYTES_BESIDE + (long) BYTES_BESIDE_COMMAND * settings.maxAppendEntries();
    return List.of(
        new Largest("max-append-bytes", settings.maxAppendBytes(), besideEntries),
        new Largest("max-command-bytes", settings.maxCommandBytes(), BYTES_BESIDE),
        new Largest("snapshot-part-bytes", settings.snapshotPartBytes(), BYTES_BESIDE));
  }

  /** What the largest message may take that members with these settings send each other. */
  public static long largestMessageBytes(NodeSettings settings) {
    return largest(settings).stream().mapToLong(Largest::sum).max().orElseThrow();
  }

  /** What Artery lets a message take to the actor at this path, which names no address. */
  public static long frameBytes(Config config, String path) {
    boolean large =
        config.getStringList(LARGE).stream().anyMatch(destination -> covers(destination, path));
    return config.getBytes(large ? LARGE_FRAME : FRAME);
  }

  /**
   * As Artery reads its list: a star is a name, or the end of one, though not of the first; two at
   * the end are all below.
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
    if (frame > message.beside()) {
      return "it to " + (frame - message.beside());
    }
    long left = frame - BYTES_BESIDE - message.bytes();
    return "pekko-raft.max-append-entries to " + Math.max(1, left / BYTES_BESIDE_COMMAND);
  }

  private static void require(long frame, Largest message, @Nullable String group) {
    if (message.sum() > frame) {
      throw new IllegalStateException(
          ("pekko-raft.%s allows messages of %d bytes with all that belongs to them, and what is"
                  + " larger than %d is dropped. Set %s at most; or, on all members, raise %s to %d"
                  + " at least, or add \"%s%s\" to %s")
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
