package io.pekkoraft.product;

import java.util.List;
import java.util.function.Function;

/** Sends requests from every process throughout a run, and checks the replies. */
interface Workload {

  /**
   * An entry of the {@link Catalog}.
   *
   * @param share the probability that a seed enables the workload, if the {@link Rules} permit it
   * @param group the group that the workload needs
   */
  record Kind(String name, double share, Group group, Function<Run, Workload> factory) {}

  /** Called at each start of a process that takes requests. */
  void start(AppProcess process);

  /**
   * Describes the progress that the {@link Service} check still has to wait for. Requests that are
   * registered with {@link AppProcess#expect} are checked separately.
   *
   * @param since when the service check began, in virtual nanoseconds
   */
  default List<String> missing(long since) {
    return List.of();
  }
}
