package io.pekkoraft.coordination;

import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * The singletons and leases that a {@linkplain SessionId session} wants, and the status that it
 * reports. The leader keeps this information in memory only, so each session sends it again to a
 * new leader.
 *
 * @param offers the names of the singletons that the session can host
 * @param released released grants that the {@link CoordinationTable} may still list
 * @param acting the singletons that are running in the session
 * @param watching the names of the singletons whose location the session watches
 * @param acquiring the pending lease requests
 * @param leaving true if the session accepts no more singletons
 * @param endedBootIds the boot ids of earlier processes at the same address that are known to have
 *     ended. The leader can revoke their grants without waiting for their leases to expire
 * @param appVersion the version of the application, or empty if none is set
 */
@InternalApi
public record Wishes(
    List<String> offers,
    List<Grant> released,
    List<Instance> acting,
    List<String> watching,
    List<Acquisition> acquiring,
    boolean leaving,
    List<Long> endedBootIds,
    String appVersion) {

  static final Wishes NONE =
      new Wishes(List.of(), List.of(), List.of(), List.of(), List.of(), false, List.of(), "");

  public Wishes {
    offers = List.copyOf(offers);
    released = List.copyOf(released);
    acting = List.copyOf(acting);
    watching = List.copyOf(watching);
    acquiring = List.copyOf(acquiring);
    endedBootIds = List.copyOf(endedBootIds);
  }

  /** One assignment of a singleton or lease to a session, identified by its fencing token. */
  public record Grant(String name, long token) {}

  /**
   * The actor that runs a singleton for the {@link Grant} with this name and token. The path
   * includes the address, and is empty if no actor is available.
   */
  public record Instance(String name, long token, String path) {}

  /** A request for a lease. */
  public record Acquisition(String name, String owner, long timeToLiveNanos) {
    /**
     * @throws IllegalArgumentException if the name, owner or time to live is invalid
     */
    public Acquisition {
      CoordinationLimits.checkName(name);
      CoordinationLimits.checkOwner(owner);
      CoordinationLimits.checkTimeToLive(timeToLiveNanos);
    }
  }
}
