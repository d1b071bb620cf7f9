package io.pekkoraft.message;

import java.util.Collection;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.apache.pekko.annotation.InternalApi;

/**
 * A part of the protocol that not every version understands, or that can be switched off. A member
 * lists its features in the header of each message, and its peers use no others with it.
 */
@InternalApi
public enum Feature {
  /** {@link PeerMessage.Heartbeat#results}. */
  RESULTS(0),
  /** {@link PeerMessage.AboutSnapshots}. */
  FETCHED_SNAPSHOTS(1),

  /** The entry {@link io.pekkoraft.layout.SessionRequest.NameEpoch}, and snapshots behind it. */
  EPOCHS(2),

  /** A snapshot that is a {@link io.pekkoraft.persistence.snapshot.FileList}. */
  FILE_LISTS(3),

  /** {@link PeerMessage.AboutSleep}. */
  SLEEP(4),

  /** {@link PeerMessage.Heartbeat#results} has the hash of each result alone, and not a chain. */
  SINGLE_RESULTS(5),

  /** The entry {@link io.pekkoraft.layout.SessionRequest.LimitKeys}, and snapshots behind it. */
  KEY_LIMIT(6);

  /** All that this version understands, as in {@link Header#features}. */
  public static final long ALL = bits(EnumSet.allOf(Feature.class));

  /** Part of the wire format, and never another's. */
  private final int number;

  Feature(int number) {
    this.number = number;
  }

  /** Whether it is one of those that a header names. */
  public boolean isIn(long features) {
    return (features >>> number & 1) != 0;
  }

  public long removeFrom(long features) {
    return features & ~(1L << number);
  }

  /** As configuration has it. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** All but those with these names; others may be known to other versions. */
  public static long allBut(Collection<String> names) {
    Set<Feature> left = EnumSet.allOf(Feature.class);
    left.removeIf(feature -> names.contains(feature.toString()));
    return bits(left);
  }

  private static long bits(Set<Feature> features) {
    return features.stream().mapToLong(feature -> 1L << feature.number).sum();
  }
}
