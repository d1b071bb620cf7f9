package io.pekkoraft.log;

import org.apache.pekko.annotation.ApiMayChange;
import org.apache.pekko.annotation.InternalApi;

/**
 * Which group a message or a log belongs to.
 *
 * @param cluster name of the cluster
 * @param group name of the group in it
 * @param incarnation random, drawn when the group was formed: a group formed again under the same
 *     names is another group. The lower half stays when a group is started anew after the loss of
 *     its majority, the upper half grows
 */
@ApiMayChange
public record GroupIdentity(String cluster, String group, long incarnation) {
  private static final int UPPER = 32;

  /** So that two who start the same group anew make different ones. */
  private static final int MOST_GROWTH = 1 << 20;

  /**
   * @throws IllegalArgumentException if a name is not valid
   */
  public GroupIdentity {
    Names.check("cluster name", cluster);
    Names.check("group name", group);
  }

  /** The group that takes the place of this one, whose members are not those of the new one. */
  @InternalApi
  public GroupIdentity startedAnew(long random) {
    long growth = 1L + Math.floorMod(random, MOST_GROWTH);
    return new GroupIdentity(cluster, group, incarnation + (growth << UPPER));
  }

  /** Returns whether both have the same cluster name and group name, in any incarnation. */
  @InternalApi
  public boolean hasSameNames(GroupIdentity other) {
    return cluster.equals(other.cluster) && group.equals(other.group);
  }

  /** Whether the other one took the place of this one; the upper half may have run over. */
  @InternalApi
  public boolean isReplacedBy(GroupIdentity other) {
    return hasSameNames(other)
        && (int) incarnation == (int) other.incarnation
        && (int) (other.incarnation >>> UPPER) - (int) (incarnation >>> UPPER) > 0;
  }

  @Override
  public String toString() {
    return cluster + "/" + group + "#" + Long.toHexString(incarnation);
  }
}
