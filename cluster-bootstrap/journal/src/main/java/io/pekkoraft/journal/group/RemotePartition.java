package io.pekkoraft.journal.group;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.client.EpochBinding;
import io.pekkoraft.client.EpochRoute;
import io.pekkoraft.cluster.DistantMember;
import io.pekkoraft.cluster.config.AddressSettings;
import io.pekkoraft.cluster.config.ContactPoints;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.Partitioning;
import io.pekkoraft.log.Member;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports the health and status of a partition that has no member in this process. */
final class RemotePartition {
  /** Pekko Management gives a health check one second. */
  static final Duration TIMEOUT = Duration.ofMillis(800);

  private final ProcessContext here;
  private final String name;
  private final EpochRoute group;
  private final @Nullable String placementGroup;

  /**
   * @param placementGroup the group whose members are the storage nodes; null if this process need
   *     not ask that group for their addresses
   */
  RemotePartition(
      ProcessContext here, String name, EpochRoute group, @Nullable String placementGroup) {
    this.here = here;
    this.name = name;
    this.group = group;
    this.placementGroup = placementGroup;
  }

  /**
   * Checks the health with a linearizable read. Like an entity's requests, such a read needs a
   * leader and a majority.
   */
  CompletionStage<RaftHealth> health() {
    return group
        .readIn(
            EpochBinding.NONE,
            new PageQuery.LastStamp().encode(),
            ReadConsistency.linearizable(),
            TIMEOUT)
        .thenApply(outcome ->
            outcome instanceof ReadOutcome.Refused refused
                ? new RaftHealth(true, false, noLeader(refused.why()))
                : RaftHealth.GOOD);
  }

  private String noLeader(Outcome why) {
    return name
        + ": this process reaches no leader"
        + (group.epoch() != 0
            ? (why instanceof Outcome.NoLeader none ? " (" + none.reason() + ")" : "")
            : ". If the members run, check that they have the same " + Partitioning.SETTING);
  }

  /**
   * Asks the members to explain their state, and returns the answer with the highest commit index.
   * Fails if no member answers.
   */
  CompletionStage<Explanation> why() {
    return addresses()
        .thenCompose(this::withStorageNodes)
        .thenCompose(addresses -> askAll(addresses, name))
        .thenApply(Optional::orElseThrow);
  }

  /**
   * Adds the addresses of the storage nodes, because the partition may have moved away from all
   * nodes whose addresses are in {@code listed}.
   */
  private CompletionStage<Collection<String>> withStorageNodes(Collection<String> listed) {
    if (placementGroup == null) {
      return CompletableFuture.completedFuture(listed);
    }
    return askAll(listed, placementGroup)
        .thenApply(answer -> {
          Stream<Member> nodes =
              answer.stream().flatMap(why -> why.status().configuration().members().stream());
          return Stream.concat(listed.stream(), nodes.map(Member::address))
              .filter(address -> !address.isEmpty())
              .toList();
        });
  }

  private CompletionStage<Optional<Explanation>> askAll(
      Collection<String> addresses, String about) {
    CompletionStage<Optional<Explanation>> best =
        CompletableFuture.completedFuture(Optional.empty());
    for (String address : new TreeSet<>(addresses)) {
      best = best.thenCombine(ask(address, about), RemotePartition::moreAdvanced);
    }
    return best;
  }

  /**
   * Asks each known process for its groups, and calls {@code answer} with the process's address and
   * the group names.
   */
  void askForGroups(BiConsumer<String, List<String>> answer) {
    var unused =
        addresses()
            .thenAccept(addresses -> {
              for (String address : new TreeSet<>(addresses)) {
                var ignored =
                    DistantMember.at(here.system(), address)
                        .groups(TIMEOUT)
                        .thenAccept(groups -> answer.accept(address, groups));
              }
            });
  }

  private CompletionStage<Optional<Explanation>> ask(String address, String about) {
    return DistantMember.at(here.system(), address)
        .why(about, TIMEOUT)
        .handle((why, silent) -> Optional.ofNullable(why));
  }

  private static Optional<Explanation> moreAdvanced(
      Optional<Explanation> one, Optional<Explanation> other) {
    return Stream.concat(one.stream(), other.stream())
        .max(Comparator.comparingLong(why -> why.status().commitIndex()));
  }

  CompletionStage<? extends Collection<String>> addresses() {
    AddressSettings settings = here.configuration().addresses();
    if (settings.from() == AddressSettings.From.CONFIGURATION) {
      return CompletableFuture.completedFuture(here.book().addresses().values());
    }
    return ContactPoints.of(here.system(), settings, here.address()).look();
  }
}
