package io.pekkoraft.bootstrap.page;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.DistantMember;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.node.InWords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** Asks all members of some groups how they are. */
final class GroupsView {
  private static final Duration PATIENCE = Duration.ofSeconds(1);
  private static final int MOST_EVENTS = 10;

  private final ActorSystem<?> system;
  private final List<String> groups;

  GroupsView(ActorSystem<?> system, List<String> groups) {
    this.system = system;
    this.groups = List.copyOf(groups);
  }

  /**
   * @param nanos how long its answer took
   */
  private record Seen(Member member, @Nullable RaftStatus status, long nanos) {}

  CompletionStage<List<Map<String, Object>>> look() {
    return inOrder(groups.stream().map(this::look).toList());
  }

  private CompletionStage<Map<String, Object>> look(String group) {
    Optional<RaftMember> here = PekkoRaft.get(system).group(group);
    long since = System.nanoTime();
    return here.isEmpty()
        ? CompletableFuture.completedFuture(
            Map.of("name", group, "reason", "it is not started in this process"))
        : here.get()
            .why()
            .thenCompose(
                why -> {
                  RaftStatus own = why.status();
                  long nanos = System.nanoTime() - since;
                  List<Member> members = new ArrayList<>(own.configuration().members());
                  members.sort(Comparator.comparing(member -> member.id().value()));
                  return inOrder(
                          members.stream()
                              .map(
                                  member ->
                                      member.id().equals(own.node())
                                          ? CompletableFuture.completedFuture(
                                              new Seen(member, own, nanos))
                                          : ask(group, member))
                              .toList())
                      .thenApply(seen -> describe(group, why, seen));
                });
  }

  private CompletionStage<Seen> ask(String group, Member member) {
    long since = System.nanoTime();
    return DistantMember.at(system, member.address())
        .status(group, PATIENCE)
        .handle((status, failure) -> new Seen(member, status, System.nanoTime() - since));
  }

  private static <T> CompletionStage<List<T>> inOrder(List<? extends CompletionStage<T>> all) {
    CompletionStage<List<T>> done = CompletableFuture.completedFuture(new ArrayList<>());
    for (CompletionStage<T> next : all) {
      done =
          done.thenCombine(
              next,
              (list, one) -> {
                list.add(one);
                return list;
              });
    }
    return done;
  }

  private static Map<String, Object> describe(String group, Explanation why, List<Seen> seen) {
    RaftStatus own = why.status();
    RaftStatus leader =
        seen.stream()
            .map(Seen::status)
            .filter(status -> status != null && status.role() == RaftStatus.Role.LEADER)
            .max(Comparator.comparingLong(RaftStatus::term))
            .orElse(null);
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("name", group);
    body.put("reason", own.reason());
    body.put("seenFrom", own.node().value());
    body.put(
        "members", seen.stream().map(one -> member(own.configuration(), one, leader)).toList());
    List<Explanation.Change> changes = why.changes();
    body.put(
        "events",
        changes.stream()
            .skip(Math.max(0, changes.size() - MOST_EVENTS))
            .map(GroupsView::event)
            .toList());
    return body;
  }

  private static Map<String, Object> event(Explanation.Change change) {
    return Map.of(
        "ago", InWords.duration(change.ago()), "times", change.times(), "what", change.what());
  }

  private static Map<String, @Nullable Object> member(
      Configuration members, Seen seen, @Nullable RaftStatus leader) {
    Map<String, @Nullable Object> body = new LinkedHashMap<>();
    Member member = seen.member();
    body.put("id", member.id().value());
    body.put("address", member.address());
    body.put(
        "part",
        members.isWitness(member.id())
            ? "witness"
            : members.isVoter(member.id()) ? "voter" : "learner");
    if (leader != null) {
      for (MemberProgress progress : leader.progress()) {
        if (progress.member().equals(member.id())) {
          body.put("lacks", progress.lacks());
        }
      }
    }
    RaftStatus status = seen.status();
    if (status != null) {
      body.put("role", status.role().name());
      body.put("term", status.term());
      body.put("committed", status.commitIndex());
      body.put("applied", status.appliedIndex());
      body.put("reason", status.reason());
      body.put("answerMillis", seen.nanos() / 1e6);
      Duration age = status.age();
      body.put("ageMillis", age == null ? null : age.toMillis());
    }
    return body;
  }
}
