package io.pekkoraft.cli.admin;

import io.pekkoraft.admin.members.MemberLocations;
import io.pekkoraft.admin.members.Members;
import io.pekkoraft.admin.members.Why;
import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.api.WaitingEffects;
import io.pekkoraft.cluster.DistantMember;
import io.pekkoraft.cluster.membership.Cause;
import io.pekkoraft.cluster.membership.MembersResponse;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteQuestion;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** Administers a member in an application over Artery, so the application needs no HTTP. */
final class ArteryAdmin implements Admin {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ActorSystem<?> system;
  private final String process;
  private final String group;
  private final Duration timeout;
  private final SilentProcesses silent;
  private final DistantMember member;
  private final Members members;

  /**
   * @param process the Artery address of the member's actor system
   * @param maxTimeout the upper limit for the timeout of each request except {@link #status}
   */
  ArteryAdmin(
      ActorSystem<?> system,
      String process,
      String group,
      Duration maxTimeout,
      SilentProcesses silent) {
    this.silent = silent;
    this.system = system;
    this.process = process;
    this.group = group;
    this.timeout = maxTimeout.compareTo(TIMEOUT) < 0 ? maxTimeout : TIMEOUT;
    this.member = DistantMember.at(system, process);
    Remote remote = new Remote();
    this.members = new Members(remote, remote, timeout);
  }

  /**
   * Lets {@link Members} work with the remote member. The server's HTTP routes also use {@code
   * Members}, so a command behaves the same over Artery and over HTTP.
   */
  private final class Remote implements Members.Group, MemberLocations {
    @Override
    public CompletionStage<RaftStatus> status() {
      return member.status(group, timeout);
    }

    @Override
    public CompletionStage<Explanation> why() {
      return member.why(group, timeout);
    }

    @Override
    public CompletionStage<MembershipOutcome> changeMembers(
        Configuration expected, Configuration wanted, Duration within) {
      return member.changeMembers(group, expected, wanted, within);
    }

    @Override
    public CompletionStage<TransferOutcome> transferLeadership(
        @Nullable NodeId to, Duration within) {
      return member.transferLeadership(group, to, within);
    }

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
    return process;
  }

  @Override
  public Optional<Admin> at(NodeStatus.Peer peer) {
    return peer.address().isEmpty()
        ? Optional.empty()
        : Optional.of(new ArteryAdmin(system, peer.address(), group, timeout, silent));
  }

  @Override
  public NodeStatus status() {
    boolean isSilent = silent.contains(process);
    silent.onAsked(process);
    // This request may have to open the connection, for which the user may have raised --timeout.
    Duration patience = Collections.max(List.of(timeout, silent.grace()));
    CompletionStage<RaftStatus> answer =
        member
            .status(group, patience)
            .whenComplete((status, failure) -> {
              if (failure == null || failure.getCause() instanceof NoSuchElementException) {
                silent.onAnswered(process);
              }
            });
    if (isSilent) {
      // Do not wait for a process that has never answered. The request above was sent only to
      // detect when that process becomes reachable.
      throw RequestFailedException.noAnswer(false, "");
    }
    // status() returns the members' addresses as stored in the log. Only why() returns their
    // current addresses.
    CompletionStage<Explanation> why = member.why(group, patience);
    return NodeStatus.of(await(answer), await(why).status().configuration());
  }

  /** Returns the names of all groups that have a member in this member's process. */
  List<String> groupsOfProcess() {
    return await(member.groups(timeout));
  }

  @Override
  public Why why() {
    return Why.of(await(member.why(group, timeout)));
  }

  @Override
  public Membership members() {
    return Membership.of(body(members.show()));
  }

  /** Returns the member's report on its own condition, from which the tool judges the group. */
  Explanation report() {
    Explanation why = await(member.why(group, timeout));
    if (why.status().group().incarnation() == 0) {
      throw RequestFailedException.refused("NoGroup", why.status().reason());
    }
    return why;
  }

  @Override
  public Membership add(String id, boolean votes) {
    return Membership.of(body(members.change(Map.of("id", id, "votes", votes))));
  }

  /**
   * Removes a member. If the group's latest configuration does not list the member, an earlier
   * removal may still be uncommitted. In that case, this method waits until the group has committed
   * a configuration without the member, and only then reports that there is no such member.
   */
  @Override
  public Membership remove(String id) {
    try {
      return Membership.of(body(members.remove(id)));
    } catch (RequestFailedException failed) {
      if (failed.is(Cause.NOT_FOUND)) {
        body(members.confirmWithout(id));
      }
      throw failed;
    }
  }

  @Override
  public String transfer(String to) {
    return body(members.transfer(to)).object("leader").text("id");
  }

  @Override
  public WaitingEffects effects(String giveUp) {
    RemoteQuestion question = new RemoteQuestion.Effects(group, giveUp, timeout);
    if (!(await(RemoteAdmin.of(system).ask(process, question, timeout.plusSeconds(1)))
        instanceof RemoteAnswer.Effects answer)) {
      throw RequestFailedException.refused(
          "Impossible", "this member does not list effects; it needs release 0.7.0 or newer");
    }
    if (!answer.failure().isEmpty()) {
      throw RequestFailedException.refused(
          "Refused", "giving up " + giveUp + " was not confirmed: " + answer.failure());
    }
    return answer.waiting();
  }

  @Override
  public String record() {
    throw new IllegalArgumentException(
        "records can be fetched only over HTTP. In an application, save RaftGroup.record() to"
            + " files, and run raft incident FILE... on them");
  }

  @Override
  public long snapshot() {
    throw onlyOverHttp();
  }

  @Override
  public BackupHeader backup(Path file, boolean stale, AtomicLong received) {
    throw onlyOverHttp();
  }

  private static RequestFailedException onlyOverHttp() {
    return RequestFailedException.refused(
        "Impossible",
        "this command does not work with --member. In an application, call RaftGroup.snapshot;"
            + " for the server, use --node");
  }

  private static JsonFields body(CompletionStage<MembersResponse> asked) {
    MembersResponse reply = await(asked);
    Cause cause = reply.cause();
    if (cause != null) {
      throw new RequestFailedException(cause.word(), cause.done(), reply.detail());
    }
    return new JsonFields(reply.body());
  }

  /**
   * Waits for the result. This method throws if a read times out. A membership change that times
   * out completes normally, with an outcome that reports the timeout.
   */
  static <T> T await(CompletionStage<T> answer) {
    try {
      return answer.toCompletableFuture().get();
    } catch (InterruptedException interrupted) {
      throw RequestFailedException.interrupted();
    } catch (ExecutionException failed) {
      Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
      throw cause instanceof TimeoutException
          ? RequestFailedException.noAnswer(false, "")
          : RequestFailedException.refused("Refused", String.valueOf(cause.getMessage()));
    }
  }
}
