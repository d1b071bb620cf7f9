package io.pekkoraft.product;

import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.structures.Layout;
import io.pekkoraft.structures.Query;
import io.pekkoraft.structures.RaftHolding;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the locks, permits and ephemeral keys of one process. A graceful shutdown must release
 * them, with two exceptions: the shutdown times out waiting for the group, or the member through
 * which they were acquired has failed.
 */
final class HeldAtShutdown {
  /**
   * Slightly less than the time for which a shutdown waits for the group, given the timeouts in
   * {@link NodeConfig}.
   */
  private static final long WAIT_NANOS = 350_000_000;

  private final Run run;
  private final AppProcess process;
  private final List<Grant> grants = new ArrayList<>();

  /**
   * @param where a query whose result contains the holding's token until the group releases it
   * @param member the member instance that was running at the time of the grant
   */
  private record Grant(RaftHolding holding, Query where, @Nullable Object member) {}

  HeldAtShutdown(Run run, AppProcess process) {
    this.run = run;
    this.process = process;
  }

  static Query lock(String name) {
    return new Query(Query.Kind.LOCK, name, "", 0);
  }

  static Query key(String map, String key) {
    return new Query(Query.Kind.ENTRY, map + "/" + key, "", 0);
  }

  void add(RaftHolding holding, Query where) {
    grants.removeIf(grant -> !grant.holding.isHeld());
    grants.add(new Grant(holding, where, workingMember()));
  }

  /** Runs the shutdown, and checks that it has released the holdings. */
  void check(Runnable shutdown) {
    List<Grant> held =
        grants.stream()
            .filter(grant -> grant.holding.isHeld() && grant.member != null)
            .filter(grant -> Objects.equals(grant.member, workingMember()))
            .toList();
    long began = run.now();
    shutdown.run();
    if (!held.isEmpty()) {
      run.story.tell(
          "%s has shut down in %d ms, with %d holdings"
              .formatted(process.node, (run.now() - began) / 1_000_000, held.size()));
    }
    for (Grant grant : held) {
      run.require(
          !grant.holding.isHeld() && (run.now() - began >= WAIT_NANOS || isFreed(grant)),
          Invariant.SHUTDOWN_FREES,
          () -> process.node + " has shut down, and still holds " + grant.where);
    }
  }

  private @Nullable Object workingMember() {
    if (process.node.kind == Node.Kind.CLIENT) {
      return process;
    }
    LocalMember member = (LocalMember) process.member(Group.STRUCTURES);
    return member.isOutOfService() ? null : member.run();
  }

  /**
   * Returns whether the group has released the grant. It is enough that one member shows the
   * release, because the others may lag.
   */
  private boolean isFreed(Grant grant) {
    byte[] query = Layout.query(grant.where);
    return run.deployment.select(node -> node.hasState() && node.newestProcess != null).stream()
        .map(node -> Layout.answer(node.process().structuresState.query(query)))
        .anyMatch(answer ->
            answer.items().stream().noneMatch(item -> item.revision() == grant.holding.token()));
  }
}
