package io.pekkoraft.cli.admin;

import io.pekkoraft.cluster.directory.PartitionNames;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.observe.GroupNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiFunction;

/** The groups that have a member in one process of an application. */
public final class ProcessGroups {
  /** How many groups are asked at the same time. These are few enough for the queues of Artery. */
  public static final int AT_ONCE = 20;

  private static final String PLACEMENT_SUFFIX = PartitionNames.placementGroupOf("");

  private final String process;
  private final RemoteAnswer.Groups names;
  private final BiFunction<String, String, ArteryAdmin> members;
  private final Duration grace;

  /**
   * @param members takes the address of a process and the name of a group
   */
  ProcessGroups(
      String process,
      RemoteAnswer.Groups names,
      BiFunction<String, String, ArteryAdmin> members,
      Duration grace) {
    this.process = process;
    this.names = names;
    this.members = members;
    this.grace = grace;
  }

  /** Returns whether a command for all groups concerns more than one. */
  public boolean areSeveral() {
    return names.all().size() > 1 || !placementGroups().isEmpty();
  }

  /** Returns the name of the coordination group; empty if the process has no member of it. */
  public String coordination() {
    return names.coordination();
  }

  /**
   * @param wanted empty for the only group of the application, beside the coordination group
   */
  public Group one(String wanted) {
    List<String> candidates = names.names().isEmpty() ? names.all() : names.names();
    if (wanted.isEmpty() && candidates.size() == 1) {
      return group(process, candidates.get(0));
    }
    if (names.all().contains(wanted)) {
      return group(process, wanted);
    }
    String known =
        GroupNames.brief(names.all())
            + (names.all().size() > GroupNames.FEW
                ? ". raft groups shows which need attention"
                : "");
    throw new IllegalArgumentException(
        wanted.isEmpty()
            ? "say which group, by --group NAME; there are " + known
            : "there is no group " + wanted + ", but " + known);
  }

  /** Returns the groups by name. The coordination group comes last. */
  public Map<String, Group> all() {
    Map<String, Group> groups = new LinkedHashMap<>();
    names.all().forEach(name -> groups.put(name, group(process, name)));
    return groups;
  }

  /**
   * Returns the partitions of a placed journal that this process does not store. It asks the other
   * storage nodes. A partition that none of them names is included as a group that never answers.
   */
  public Map<String, Group> placedElsewhere() {
    Map<String, Group> partitions = new TreeMap<>();
    for (String placement : placementGroups()) {
      Map<String, String> holders = new TreeMap<>();
      List<Node> nodes = group(process, placement).survey().answering();
      for (AdminReply<List<String>> reply :
          AdminReply.ofAll(nodes, admin -> ((ArteryAdmin) admin).groupsOfProcess())) {
        reply.value().orElse(List.of()).stream()
            .filter(name -> placementGroupOf(name).equals(placement))
            .forEach(name -> holders.putIfAbsent(name, reply.node().admin().address()));
      }
      PartitionNames.missingBeside(holders.keySet()).forEach(name -> holders.put(name, process));
      holders.forEach((name, holder) -> partitions.put(name, group(holder, name)));
    }
    names.all().forEach(partitions::remove);
    return partitions;
  }

  /** Returns all partitions of a placed journal, wherever they are stored. */
  public Map<String, Group> placed() {
    Map<String, Group> partitions = new TreeMap<>(all());
    List<String> placements = placementGroups();
    partitions.keySet().removeIf(name -> !placements.contains(placementGroupOf(name)));
    partitions.putAll(placedElsewhere());
    return partitions;
  }

  private List<String> placementGroups() {
    return names.all().stream().filter(name -> name.endsWith(PLACEMENT_SUFFIX)).toList();
  }

  private static String placementGroupOf(String partition) {
    return PartitionNames.placementGroupOf(PartitionNames.ofGroup(partition).whole());
  }

  private Group group(String at, String name) {
    return new Group(List.of(new Node("", members.apply(at, name), true)), grace);
  }

  /** Does blocking work for {@link #AT_ONCE} groups at a time. The results keep their order. */
  public static <G, T> Map<String, T> inEach(Map<String, G> groups, BiFunction<String, G, T> work) {
    ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
    try {
      List<Map.Entry<String, Future<T>>> begun = new ArrayList<>();
      groups.forEach(
          (name, group) ->
              begun.add(Map.entry(name, threads.submit(() -> work.apply(name, group)))));
      Map<String, T> results = new LinkedHashMap<>();
      for (Map.Entry<String, Future<T>> each : begun) {
        results.put(each.getKey(), each.getValue().get());
      }
      return results;
    } catch (InterruptedException interrupted) {
      throw RequestFailedException.interrupted();
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof RuntimeException unchecked
          ? unchecked
          : new IllegalStateException(failed);
    } finally {
      threads.shutdownNow();
    }
  }
}
