package io.pekkoraft.message;

import java.util.Collection;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.apache.pekko.annotation.InternalApi;

/**
 * A part of the protocol that not every release understands, or that can be switched off. A member
 * lists its features in the header of each message, and its peers use only the listed features when
 * they talk to it. Two upgraded members can therefore use a feature before all others support it.
 */
@InternalApi
public enum Feature {
  // The numbers 0 to 3, 5, 6 and 8 are reserved: see docs/internals/format.md.

  /** The messages {@link Sleep} and {@link WakeUp}, by which an idle group stops its heartbeats. */
  SLEEP(4),

  /** The message {@link FlushNotice}, which lets a follower commit entries before the leader. */
  FOLLOWER_COMMIT(7),

  /** The message {@link LogEndReport}, with which a member on copied files prepares its vote. */
  LOG_ENDS(9),

  /**
   * The log entry {@link io.pekkoraft.layout.SessionRequest.StopAtUnreadable}, and the format of
   * the snapshots that are taken after that entry.
   */
  STOP_AT_UNREADABLE(10),

  /** Heartbeats and their replies carry running hashes of all results. */
  RUNNING_RESULTS(11),

  /** Log entries in which the leader has marked {@link io.pekkoraft.layout.SharedCommands}. */
  SHARED_ENTRIES(12);

  /** The bits of all features of this version, in the form of {@link Header#features}. */
  public static final long ALL = bits(EnumSet.allOf(Feature.class));

  /** The bit number. It is part of the wire format and must never be reused. */
  private final int number;

  Feature(int number) {
    this.number = number;
  }

  /** Returns whether this feature's bit is set. */
  public boolean isIn(long features) {
    return (features >>> number & 1) != 0;
  }

  public long removeFrom(long features) {
    return features & ~(1L << number);
  }

  /** Returns the name by which the settings refer to this feature. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Returns the bits of all features except the named ones. Unknown names are ignored, because they
   * may belong to another release.
   */
  public static long allBut(Collection<String> names) {
    Set<Feature> left = EnumSet.allOf(Feature.class);
    left.removeIf(feature -> names.contains(feature.toString()));
    return bits(left);
  }

  private static long bits(Set<Feature> features) {
    return features.stream().mapToLong(feature -> 1L << feature.number).sum();
  }
}
