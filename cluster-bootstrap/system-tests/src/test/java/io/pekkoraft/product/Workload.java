package io.pekkoraft.product;

import java.util.List;
import java.util.function.Function;

/** A use of the product that goes on in every process for the whole run, and checks its answers. */
interface Workload {

  /**
   * An entry of the catalog.
   *
   * @param share of the seeds that have it, among those that {@link Rules} allow to
   * @param group that it needs
   */
  record Kind(String name, double share, Group group, Function<Run, Workload> factory) {}

  /** Called at each start of a process that takes requests. */
  void start(AppProcess process);

  /**
   * What has not been served yet, beside what the processes {@link AppProcess#expect}.
   *
   * @param since when the service check began, in virtual nanoseconds
   */
  default List<String> missing(long since) {
    return List.of();
  }
}
