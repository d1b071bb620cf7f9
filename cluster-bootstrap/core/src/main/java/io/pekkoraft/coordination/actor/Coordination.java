package io.pekkoraft.coordination.actor;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.client.MemberLookup;
import io.pekkoraft.coordination.CoordinationTable;
import io.pekkoraft.coordination.SessionId;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.session.Session;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.RemotingCheck;
import io.pekkoraft.transport.Transport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;

/**
 * Starts the actors through which this process uses and serves the coordination group. Every
 * process gets a {@link Session}, which asks for singletons and leases. A process with a member of
 * the coordination group also gets a coordinator, which grants singletons and leases while that
 * member leads.
 */
public final class Coordination {
  /** The prefix of singleton names in the coordination table. */
  public static final String SINGLETON_PREFIX = "singleton/";

  private static final String DISPATCHER = "pekko-raft.dispatcher";

  private Coordination() {}

  /**
   * This process's member of the coordination group.
   *
   * @param table the state machine that the member was started with
   * @param own decides which coordinators the session trusts
   */
  public record Hosted(RaftGroup group, CoordinationTable table, OwnGroup own) {
    /** Creates an instance whose session trusts the coordinators at all known addresses. */
    public Hosted(RaftGroup group, CoordinationTable table) {
      this(group, table, OwnGroup.UNKNOWN);
    }
  }

  /**
   * Starts the session and the coordinator. Call this once per actor system and group.
   *
   * @param addresses supplies the known addresses of the members, as {@code
   *     pekko://system@host:port}, and must be thread-safe. The session asks these members for the
   *     addresses of members that join later
   * @param hosted this process's member, or null in a client
   * @param begin a function that is called with the session id before the session starts. It
   *     returns the boot ids of the earlier processes at this address that are known to have ended
   * @return the session, which lives as long as the actor system
   * @throws IllegalStateException if the remoting settings would lose messages
   */
  public static Session start(
      ActorSystem<?> system,
      CoordinationSettings settings,
      Supplier<Map<NodeId, String>> addresses,
      @Nullable Hosted hosted,
      Function<SessionId, List<Long>> begin) {
    RemotingCheck.check(system);
    String address =
        ((ExtendedActorSystem) Adapter.toClassic(system)).provider().getDefaultAddress().toString();
    if (hosted != null) {
      CoordinatorActor.start(system, settings, hosted.group(), hosted.table(), address);
    }
    TimeAndChance world = TimeAndChance.of(system);
    AtomicReference<@Nullable ActorRef<Object>> actor = new AtomicReference<>();
    SessionId id = new SessionId(address, world.newBootId());
    LocalSession session =
        new LocalSession(
            id,
            begin.apply(id),
            appVersion(system),
            settings,
            world::monotonicNanos,
            () -> nudge(actor.get()));
    MemberLookup members =
        new MemberLookup(system, settings.group(), () -> addresses.get().values());
    OwnGroup own = hosted == null ? OwnGroup.UNKNOWN : hosted.own();
    ActorRef<Object> sessionActor =
        Transport.of(system)
            .start(
                SessionActor.create(system, session, settings, members),
                settings.sessionName(),
                DispatcherSelector.fromConfig(DISPATCHER),
                CoordinatorReply.class,
                reply ->
                    members.addresses().contains(reply.from())
                            && own.mayHaveSent(reply)
                            && members.mayBeCurrent(reply.pong()::showsEpoch)
                        ? reply.from()
                        : null);
    actor.set(sessionActor);
    HandOverBarrier.register(system, settings, session, hosted, addresses);
    return new ApplicationSession(system, session, members);
  }

  /**
   * Returns the application's version. If the application has kept Pekko's default version, the
   * result is the empty string. A ping has that value if its sender has no version.
   */
  private static String appVersion(ActorSystem<?> system) {
    String version = system.settings().config().getString("pekko.cluster.app-version");
    return version.equals("0.0.0")
        ? ""
        : version.substring(
            0, Math.min(version.length(), CoordinationSerializer.MAX_VERSION_BYTES / 4));
  }

  private static void nudge(@Nullable ActorRef<Object> actor) {
    if (actor != null) {
      actor.tell(SessionActor.Command.NUDGE);
    }
  }
}
