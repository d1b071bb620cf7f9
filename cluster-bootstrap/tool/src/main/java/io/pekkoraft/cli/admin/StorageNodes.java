package io.pekkoraft.cli.admin;

import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.directory.PartitionNames;
import io.pekkoraft.cluster.membership.MembersResponse;
import io.pekkoraft.journal.placement.PlacementTable;
import io.pekkoraft.journal.placement.TableClient;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.observe.GroupNames;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Retires and reinstates the nodes that store the journal's partitions. A retired node gives up all
 * its replicas. This class only updates the placement table, and the journal then moves the
 * replicas. Usable until the {@link ArteryConnection} is closed.
 */
public final class StorageNodes {
  /**
   * The minimum timeout of a request. Without this minimum, a request sent just before the deadline
   * would time out and hide the real cause of a failure.
   */
  private static final Duration SHORTEST_REQUEST = Duration.ofSeconds(5);

  private final TableClient client;

  StorageNodes(ActorSystem<?> system, String group, String process) {
    client =
        new TableClient(
            DistantGroup.at(system, group, process).withoutSession(), ClientScheduler.of(system));
  }

  /** Lets a retired node get replicas again. */
  public void reinstate(String id, Deadline deadline) {
    NodeId node = NodeId.of(id);
    update(
        table -> table.nodes().containsKey(node) ? table.withRetired(node, false) : table,
        deadline);
  }

  /**
   * Waits until the node {@code next}, which replaces {@code old}, is a storage node. Also returns
   * as soon as {@code old} has no replicas.
   */
  public void awaitSuccessor(String old, String next, Deadline deadline) {
    do {
      PlacementTable table = update(UnaryOperator.identity(), deadline);
      if (table.nodes().containsKey(NodeId.of(next)) || storedBy(NodeId.of(old), table).isEmpty()) {
        return;
      }
    } while (deadline.pause());
    throw unfinished(
        next
            + " is not a storage node yet. Check that it sets pekko-raft.journal.replicas, and"
            + " does not set pekko-raft.node.learner");
  }

  /** Retires a node, if it is a storage node, and waits until all its replicas have moved away. */
  public void vacate(String id, Deadline deadline, Consumer<String> progress) {
    NodeId node = NodeId.of(id);
    while (update(UnaryOperator.identity(), deadline).partitions().isEmpty()) {
      if (!deadline.pause()) {
        throw RequestFailedException.refused(
            "TimedOut", "no partition has reported where it is stored; see raft health");
      }
    }
    PlacementTable table =
        update(
            present -> isKnown(node, present) ? present.withRetired(node, true) : present,
            deadline);
    while (isKnown(node, table) && !storedBy(node, table).isEmpty()) {
      String left = id + " still stores [" + GroupNames.brief(storedBy(node, table)) + "]";
      progress.accept("waiting: " + left);
      if (!deadline.pause()) {
        throw unfinished(
            left
                + ". The node is retired, so these partitions keep moving to other nodes as long"
                + " as they have a majority (see raft health); raft add "
                + id
                + " cancels the retirement");
      }
      table = update(UnaryOperator.identity(), deadline);
    }
  }

  private static boolean isKnown(NodeId node, PlacementTable table) {
    return table.nodes().containsKey(node)
        || table.partitions().keySet().stream().anyMatch(name -> table.hasOrGets(node, name));
  }

  /**
   * Returns the partitions that the node may store, including every partition whose leader has not
   * yet reported its members.
   */
  private static List<String> storedBy(NodeId node, PlacementTable table) {
    Set<String> reported = table.partitions().keySet();
    return Stream.concat(
            reported.stream().filter(name -> table.hasOrGets(node, name)),
            PartitionNames.missingSiblings(reported).stream())
        .toList();
  }

  private static RequestFailedException unfinished(String why) {
    return new RequestFailedException(
        "TimedOut",
        MembersResponse.PARTLY_DONE,
        why + ". To wait longer, repeat the command, or give --wait SECONDS");
  }

  private PlacementTable update(UnaryOperator<PlacementTable> change, Deadline deadline) {
    Duration timeout = Collections.max(List.of(deadline.left(), SHORTEST_REQUEST));
    try {
      return client.update(change, timeout).toCompletableFuture().get();
    } catch (InterruptedException interrupted) {
      throw RequestFailedException.interrupted();
    } catch (ExecutionException failed) {
      Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
      String why = String.valueOf(cause.getMessage());
      throw cause instanceof TimeoutException
          ? new RequestFailedException("TimedOut", MembersResponse.MAY_BE_DONE, why)
          : RequestFailedException.refused("Refused", why);
    }
  }
}
