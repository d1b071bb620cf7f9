package io.pekkoraft.cluster;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.cluster.address.ClusterAddresses;
import io.pekkoraft.cluster.config.NodeConfiguration;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.downing.NodeAgent.State;
import io.pekkoraft.downing.actor.DowningStatus;
import io.pekkoraft.log.Member;
import io.pekkoraft.time.Deadlines;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Describes this node for {@code raft health} and the status page. */
record LocalCondition(
    ProcessContext here,
    PekkoRaft raft,
    List<SystemService> services,
    List<SystemGroup> systemGroups) {

  /** The time limit for the health check, so that the node still answers if the check hangs. */
  private static final Duration TIMEOUT = Duration.ofMillis(1500);

  CompletionStage<RemoteAnswer.Condition> check() {
    // The health check runs on another thread, because it can start groups and that blocks.
    CompletableFuture<RemoteAnswer.Condition> checked =
        CompletableFuture.supplyAsync(raft::health, Completions.of(here.system()).executor())
            .thenCompose(health ->
                health.thenCombine(
                    members(),
                    (own, members) -> describe(own.ready() ? "" : own.reason(), members)))
            .exceptionally(
                failure -> describe("its health check fails with " + failure.getCause(), Map.of()));
    return Deadlines.complete(
        here.system(),
        checked,
        TIMEOUT,
        () -> describe("its health check does not end in time", Map.of()));
  }

  /** Returns the ids of the system groups' members, by address. */
  private CompletionStage<Map<String, String>> members() {
    CompletionStage<Map<String, String>> all = CompletableFuture.completedFuture(new TreeMap<>());
    for (SystemGroup group : systemGroups) {
      RaftMember own = raft.group(group.name()).orElse(null);
      if (own != null) {
        all = all.thenCombine(own.status(), this::withMembers);
      }
    }
    return all;
  }

  private Map<String, String> withMembers(Map<String, String> ids, RaftStatus status) {
    for (Member member : status.configuration().members()) {
      String address = here.book().address(member.id());
      if (address != null && !status.removed()) {
        ids.put(address, member.id().value());
      }
    }
    return ids;
  }

  private RemoteAnswer.Condition describe(String unready, Map<String, String> members) {
    DowningStatus downing = DowningStatus.of(here.system());
    State lease = downing.state();
    // A node lease in the state ENDED is not reported as a fault. In that state the node hands its
    // work to the other nodes, which happens in every rolling update.
    boolean lacksLease = lease != null && lease != State.RUNNING && lease != State.ENDED;
    String obstacle =
        lacksLease
            ? downing.describe()
            : services.stream()
                .map(SystemService::obstacle)
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElseGet(FailedSingletons.of(here.system())::describe);
    NodeConfiguration.ListedMember self = here.configuration().self();
    return new RemoteAnswer.Condition(
        here.configuration().cluster(),
        self == null ? "" : self.id().value(),
        unready,
        obstacle,
        peers(members));
  }

  private List<RemoteAnswer.Peer> peers(Map<String, String> members) {
    List<String> cluster = ClusterAddresses.all(here.system());
    List<String> unreachable = ClusterAddresses.unreachable(here.system());
    Set<String> all = new TreeSet<>(cluster);
    all.addAll(members.isEmpty() ? here.book().addresses().values() : members.keySet());
    return all.stream()
        .map(address ->
            new RemoteAnswer.Peer(
                address,
                members.getOrDefault(address, ""),
                cluster.contains(address),
                unreachable.contains(address)))
        .toList();
  }
}
