package io.pekkoraft.cli;

import com.typesafe.config.Config;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.cluster.DistantMember;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.server.members.Members;
import io.pekkoraft.server.members.Reply;
import io.pekkoraft.server.members.Whereabouts;
import io.pekkoraft.server.members.WhyBody;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** A member in any process of an application: asked over Artery, it needs no HTTP. */
final class DistantNode implements GroupNode {
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(5);

  private static final Optional<Reply> OVER_HTTP =
      Optional.of(
          Reply.notDone(
              "Impossible",
              Reply.NOT_DONE,
              "an application does that itself: RaftGroup.snapshot and backup, or"
                  + " pekko-raft.backup in its configuration; a runnable node is asked by --node"));

  private final ActorSystem<?> system;
  private final String group;
  private final Duration patience;
  private final DistantMember member;
  private final Members members;

  /**
   * @param process Artery address of its actor system
   * @param patience no request takes longer
   */
  DistantNode(ActorSystem<?> system, String process, String group, Duration patience) {
    this.patience = patience;
    this.system = system;
    this.group = group;
    this.member = DistantMember.at(system, process);
    this.members = new Members(new Distant(), new Unknown(), atMost(CHANGE_TIMEOUT));
  }

  private Duration atMost(Duration timeout) {
    return patience.compareTo(timeout) < 0 ? patience : timeout;
  }

  private final class Distant implements Members.Group {
    @Override
    public CompletionStage<RaftStatus> status() {
      return member.status(group, atMost(STATUS_TIMEOUT));
    }

    @Override
    public CompletionStage<MembershipOutcome> changeMembers(
        Configuration expected, Configuration wanted, Duration timeout) {
      return member.changeMembers(group, expected, wanted, timeout);
    }

    @Override
    public CompletionStage<TransferOutcome> transferLeadership(
        @Nullable NodeId to, Duration timeout) {
      return member.transferLeadership(group, to, timeout);
    }
  }

  private static final class Unknown implements Whereabouts {
    @Override
    public @Nullable String httpAddress(NodeId id) {
      return null;
    }

    @Override
    public @Nullable String transport(String address) {
      return null;
    }
  }

  @Override
  public String address() {
    return "";
  }

  @Override
  public Optional<NodeStatus> status() {
    return raftStatus().map(NodeStatus::of);
  }

  Optional<RaftStatus> raftStatus() {
    try {
      return Optional.of(get(member.status(group, atMost(STATUS_TIMEOUT))));
    } catch (ExecutionException noAnswer) {
      return Optional.empty();
    }
  }

  @Override
  public Optional<Reply> why() {
    return reply(
        member
            .why(group, atMost(STATUS_TIMEOUT))
            .thenApply(why -> Reply.done(null, WhyBody.of(why))));
  }

  /** It would not fit into a message. */
  @Override
  public Optional<String> record() {
    return Optional.empty();
  }

  @Override
  public Optional<Reply> members() {
    return reply(members.show());
  }

  @Override
  public Optional<Reply> add(String id, boolean votes) {
    return reply(members.change(Map.of("id", id, "votes", votes)));
  }

  @Override
  public Optional<Reply> remove(String id) {
    return reply(members.remove(id));
  }

  @Override
  public Optional<Reply> transfer(String to) {
    return reply(members.transfer(to));
  }

  @Override
  public Optional<Reply> snapshot() {
    return OVER_HTTP;
  }

  @Override
  public Optional<Reply> backup(Path file, boolean stale) {
    return OVER_HTTP;
  }

  private static Optional<Reply> reply(CompletionStage<Reply> reply) {
    try {
      return Optional.of(get(reply));
    } catch (ExecutionException failed) {
      Throwable cause = failed.getCause();
      return cause instanceof TimeoutException
          ? Optional.empty()
          : Optional.of(
              Reply.notDone(
                  "Refused",
                  Reply.NOT_DONE,
                  String.valueOf(cause == null ? failed : cause.getMessage())));
    }
  }

  /** Ends by the request's own timeout. */
  private static <T> T get(CompletionStage<T> answer) throws ExecutionException {
    try {
      return answer.toCompletableFuture().get();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ExecutionException(new TimeoutException("interrupted"));
    }
  }

  @Override
  public Optional<GroupNode> leader() {
    return raftStatus()
        .flatMap(
            status -> {
              NodeId leader = status.leader();
              Member known = leader == null ? null : status.configuration().member(leader);
              return known == null ? Optional.empty() : at(known.address());
            });
  }

  @Override
  public Optional<GroupNode> other(Config entry) {
    return at(entry.getString("address"));
  }

  private Optional<GroupNode> at(String process) {
    return process.isEmpty()
        ? Optional.empty()
        : Optional.of(new DistantNode(system, process, group, patience));
  }
}
