package io.pekkoraft.cluster;

import com.typesafe.config.ConfigException;
import io.pekkoraft.cluster.address.ClusterAddresses;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.SessionsFile;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.coordination.CoordinationTable;
import io.pekkoraft.coordination.actor.ApplicationSession;
import io.pekkoraft.coordination.actor.Coordination;
import io.pekkoraft.coordination.actor.CoordinationSettings;
import io.pekkoraft.coordination.actor.OwnGroup;
import io.pekkoraft.downing.actor.Downing;
import io.pekkoraft.downing.actor.DowningSettings;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.session.Session;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** The system group behind singletons and leases, and this process's session with that group. */
final class CoordinationGroup implements SystemGroup {
  private final ProcessContext here;
  private final LocalGroups groups;
  private @Nullable Session session;

  CoordinationGroup(ProcessContext here, LocalGroups groups) {
    this.here = here;
    this.groups = groups;
    FailedSingletons.of(here.system()).whenUsed(this::answerCondition);
  }

  /**
   * Lets {@code raft health} ask this process about its singletons. A process with a Cluster or a
   * system service answers that question anyway.
   */
  private void answerCondition() {
    ActorSystem<?> system = here.system();
    if (!SystemServices.isAnyEnabled(system) && !ClusterAddresses.hasCluster(system)) {
      RemoteAdmin.of(system)
          .answerCondition(() ->
              new LocalCondition(here, PekkoRaft.get(system), List.of(), List.of(this)).check());
    }
  }

  @Override
  public String name() {
    return here.configuration().coordinationGroup();
  }

  @Override
  public String description() {
    return "the group of singletons and leases (pekko-raft.coordination.group)";
  }

  @Override
  public boolean isWithheld() {
    return true;
  }

  @Override
  public boolean startsAtOnce() {
    return here.configuration().coordinationAtOnce()
        || DowningSettings.isEnabled(here.system().settings().config());
  }

  @Override
  public void start() {
    session();
  }

  /** Implements {@link PekkoRaft#session}. */
  synchronized Session session() {
    Session present = session;
    if (present == null) {
      present = startSession();
      session = present;
    }
    return present;
  }

  private Session startSession() {
    CoordinationSettings settings;
    DowningSettings downing;
    try {
      settings = CoordinationSettings.of(here.system().settings().config().getConfig("pekko-raft"));
      downing = DowningSettings.of(here.system().settings().config());
    } catch (ConfigException wrong) {
      throw OperatorException.configuration("configuration: " + wrong.getMessage());
    }
    DataDirectory directory = groups.data();
    if (directory == null) {
      startDowning(downing, null);
      return Coordination.start(
          here.system(), settings, here.book()::addresses, null, session -> List.of());
    }
    NodeObservers.startsEarly(here.system(), name());
    CoordinationTable table = new CoordinationTable();
    LocalMember member = groups.start(RaftGroupSetup.of(settings.group(), table));
    Coordination.Hosted hosted =
        new Coordination.Hosted(member, table, new OwnGroup(member::epoch, member::hasMemberAt));
    startDowning(downing, hosted);
    return Coordination.start(
        here.system(),
        settings,
        here.book()::addresses,
        hosted,
        new SessionsFile(directory.files())::begin);
  }

  private void startDowning(
      @Nullable DowningSettings settings, Coordination.@Nullable Hosted hosted) {
    if (settings != null) {
      Downing.start(
          here.system(),
          settings,
          hosted,
          new Downing.Groups(
              here.book()::addresses,
              groups::byName,
              () -> groups.byName().values().stream().anyMatch(member -> member.isOutOfService()),
              (leader, to) ->
                  DistantMember.at(here.system(), leader)
                      .transferLeadership(name(), to, settings.electionTimeout())));
    }
  }

  @Override
  public synchronized CompletionStage<Done> leave(Duration timeout) {
    Session present = session;
    return present == null
        ? CompletableFuture.completedFuture(Done.done())
        : ApplicationSession.direct(present).leave(timeout).handle((done, failure) -> Done.done());
  }
}
