package io.pekkoraft.log;

import io.pekkoraft.annotation.StableApi;
import java.time.Instant;
import org.apache.pekko.annotation.InternalApi;

/**
 * Identifies the group that a message or a log belongs to.
 *
 * <p>A group's <em>incarnation</em> and its <em>epoch</em> are two names for the same number. A
 * {@link Member}'s incarnation is a different number, which identifies a data directory.
 *
 * <p>Recovering a group that has lost its majority, or restoring it from a backup under the same
 * cluster name, creates a <em>successor</em>: a new group that replaces the old one.
 *
 * @param cluster the name of the cluster
 * @param group the name of the group within the cluster
 * @param incarnation a random number that was drawn when the group was formed, so that a group that
 *     is formed again under the same names is a different group. In a successor, the lower 32 bits
 *     stay the same, and the upper 32 bits increase to encode the time of the recovery or restore
 */
@StableApi
public record GroupIdentity(String cluster, String group, long incarnation) {
  /**
   * The initial term of a recovered or restored group is the first multiple of this number that is
   * above the old group's term.
   */
  @InternalApi public static final long TERMS = 1_000_000_000;

  private static final int UPPER = 32;

  /**
   * The upper 32 bits of a successor's incarnation encode its creation time in seconds, modulo this
   * period (17 years).
   */
  private static final long PERIOD = 1 << 29;

  /**
   * The Unix time (January 2038) at which the encoded creation time wraps around. From then on, one
   * extra {@link #PERIOD} is added to the upper 32 bits of a group's first successor. Otherwise a
   * successor created after the wrap-around would seem older than one created from the same group
   * before it.
   */
  private static final long NEXT_PERIOD_BEGINS = 4 * PERIOD;

  /**
   * The minimum increase of the upper 32 bits for a group's first successor. Older builds added a
   * random value of up to 2^20 per recovery. With this minimum, a new successor counts as newer
   * than a group that such a build has recovered up to sixteen times.
   */
  private static final long ABOVE_EARLIER_BUILDS = 1 << 24;

  /**
   * The tolerated clock error in seconds (12 days). Creation times wrap around, so a clock that
   * shows a time shortly before the predecessor's creation could be either slow or almost a whole
   * {@link #PERIOD} ahead. Within this tolerance, it is taken to be slow.
   */
  private static final long CLOCK_ERROR = 1 << 20;

  /**
   * Validates the names.
   *
   * @throws IllegalArgumentException if a name is not valid
   */
  public GroupIdentity {
    NameRules.check("cluster name", cluster);
    NameRules.check("group name", group);
  }

  /**
   * Returns the identity of a new successor of this group. A group can have several successors, for
   * example if one backup is restored twice. The new successor also replaces those that were
   * created in an earlier second.
   *
   * @param time when the new group begins
   * @param isFirst true if this group is not itself a successor, so its incarnation is entirely
   *     random and encodes no time
   */
  @InternalApi
  public GroupIdentity successor(Instant time, boolean isFirst) {
    long upper = incarnation >>> UPPER;
    long second = Math.floorMod(time.getEpochSecond(), PERIOD);
    long growth;
    if (isFirst) {
      long nextPeriod = ((upper + ABOVE_EARLIER_BUILDS) / PERIOD + 1) * PERIOD;
      long carry = time.getEpochSecond() >= NEXT_PERIOD_BEGINS ? PERIOD : 0;
      growth = nextPeriod + carry + second - upper;
    } else {
      long passed = Math.floorMod(second - upper, PERIOD);
      growth = passed == 0 || passed > PERIOD - CLOCK_ERROR ? 1 : passed;
    }
    return new GroupIdentity(cluster, group, incarnation + (growth << UPPER));
  }

  /**
   * Returns a number that is equal for all groups created by the same restore or recovery. It is
   * meaningful only for a successor.
   */
  @InternalApi
  public long beginning() {
    return (incarnation >>> UPPER) % PERIOD;
  }

  /**
   * Returns the incarnation for a copy of a group in a cluster with another name. The lower 32 bits
   * change, so clients do not mistake the copy for a successor. The result must be deterministic,
   * because the journal's restored placement table still lists the incarnations from the source
   * cluster, and the journal translates them with this method.
   */
  @InternalApi
  public static long copiedTo(String cluster, long incarnation) {
    int formation = (int) incarnation + (cluster.hashCode() << 1 | 1);
    return incarnation >>> UPPER << UPPER | Integer.toUnsignedLong(formation);
  }

  /** Returns whether both have the same cluster name and group name, in any incarnation. */
  @InternalApi
  public boolean hasSameNames(GroupIdentity other) {
    return cluster.equals(other.cluster) && group.equals(other.group);
  }

  /** Returns whether the other group is a successor of this one. */
  @InternalApi
  public boolean isReplacedBy(GroupIdentity other) {
    return hasSameNames(other) && replaces(other.incarnation, incarnation);
  }

  /**
   * Returns whether {@code later} is a successor of {@code earlier}, allowing for overflow of the
   * upper 32 bits.
   */
  @InternalApi
  public static boolean replaces(long later, long earlier) {
    return (int) earlier == (int) later && (int) (later >>> UPPER) - (int) (earlier >>> UPPER) > 0;
  }

  @Override
  public String toString() {
    return cluster + "/" + group + "#" + Long.toHexString(incarnation);
  }
}
