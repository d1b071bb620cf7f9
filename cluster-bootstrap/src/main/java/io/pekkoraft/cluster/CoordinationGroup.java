package io.pekkoraft.cluster;

import com.typesafe.config.ConfigException;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.SessionsFile;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.coordination.CoordinationTable;
import io.pekkoraft.coordination.actor.ApplicationSession;
import io.pekkoraft.coordination.actor.Coordination;
import io.pekkoraft.coordination.actor.CoordinationSettings;
import io.pekkoraft.coordination.actor.OwnGroup;
import io.pekkoraft.session.Session;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/** The system group behind singletons and leases, and this process's session with it. */
final class CoordinationGroup implements SystemGroup {
  private final ProcessContext here;
  private final LocalGroups groups;
  private @Nullable Session session;

  CoordinationGroup(ProcessContext here, LocalGroups groups) {
    this.here = here;
    this.groups = groups;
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
    return here.configuration().coordinationAtOnce();
  }

  @Override
  public void start() {
    session();
  }

  /** As {@link PekkoRaft#session}. */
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
    try {
      settings = CoordinationSettings.of(here.system().settings().config().getConfig("pekko-raft"));
    } catch (ConfigException wrong) {
      throw OperatorException.configuration("configuration: " + wrong.getMessage());
    }
    DataDirectory directory = groups.data();
    if (directory == null) {
      return Coordination.start(
          here.system(), settings, here.book()::addresses, null, session -> List.of());
    }
    CoordinationTable table = new CoordinationTable();
    LocalMember member = groups.start(RaftGroupSetup.of(settings.group(), table));
    return Coordination.start(
        here.system(),
        settings,
        here.book()::addresses,
        new Coordination.Hosted(member, table, new OwnGroup(member::epoch, member::hasMemberAt)),
        new SessionsFile(directory.files())::begin);
  }

  @Override
  public synchronized CompletionStage<Done> leave(Duration timeout) {
    Session present = session;
    return present == null
        ? CompletableFuture.completedFuture(Done.done())
        : ApplicationSession.direct(present).leave(timeout).handle((done, failure) -> Done.done());
  }
}
