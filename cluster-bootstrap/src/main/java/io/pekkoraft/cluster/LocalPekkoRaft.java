package io.pekkoraft.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.client.Clients;
import io.pekkoraft.cluster.AddressSettings.From;
import io.pekkoraft.cluster.NodeConfiguration.ListedMember;
import io.pekkoraft.cluster.address.AddressActor;
import io.pekkoraft.cluster.address.Introduction;
import io.pekkoraft.cluster.backup.BackupSchedule;
import io.pekkoraft.cluster.config.ConfigurationReader;
import io.pekkoraft.cluster.config.ContactPoints;
import io.pekkoraft.cluster.config.CoordinatorLeaseCheck;
import io.pekkoraft.cluster.config.OwnAddress;
import io.pekkoraft.cluster.directory.AddressFile;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.LocalNode;
import io.pekkoraft.cluster.directory.Ownership;
import io.pekkoraft.cluster.directory.SessionsFile;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.coordination.CoordinationTable;
import io.pekkoraft.coordination.actor.ApplicationSession;
import io.pekkoraft.coordination.actor.Coordination;
import io.pekkoraft.coordination.actor.CoordinationSettings;
import io.pekkoraft.coordination.actor.OwnGroup;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NameRules;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.StorageProvider;
import io.pekkoraft.persistence.wal.WalStores;
import io.pekkoraft.session.Session;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.AddressBook;
import io.pekkoraft.transport.RemotingCheck;
import io.pekkoraft.transport.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@link PekkoRaft} of a running actor system. */
final class LocalPekkoRaft extends PekkoRaft implements ShutdownOrder.Ending {
  private static final Logger LOG = LoggerFactory.getLogger(LocalPekkoRaft.class);

  private static final String STORAGE = "pekko-raft.node.storage-provider";

  private final ProcessContext here;

  /** Null in a client. */
  private final @Nullable DataDirectory data;

  /** Null in a client, which is ready without any group. */
  private final @Nullable AwaitedGroups awaited;

  private final Map<String, LocalMember> groups = new ConcurrentHashMap<>();
  private boolean stopping;
  private String secondSelf = "";
  private @Nullable Session session;

  private LocalPekkoRaft(
      ActorSystem<?> system,
      NodeConfiguration configuration,
      OwnAddress address,
      @Nullable DataDirectory data) {
    this.data = data;
    this.awaited =
        data == null ? null : new AwaitedGroups(data.groups(), system.settings().config());
    AddressBook book = new AddressBook(address.known(configuration, data));
    @Nullable ActorRef<AddressActor.Command> addresses =
        configuration.addresses().from() == From.CONFIGURATION
            ? null
            : AddressActor.start(
                system,
                whomToAsk(system, configuration, address.text(), book),
                new AddressListener(data));
    here =
        new ProcessContext(
            system,
            configuration,
            address.text(),
            address.list(configuration),
            book,
            joins(system),
            members -> admit(addresses, members));
  }

  private static boolean joins(ActorSystem<?> system) {
    return system.settings().config().getBoolean(ConfigurationReader.JOIN);
  }

  /**
   * @throws OperatorException if it cannot run as it is configured
   */
  static LocalPekkoRaft create(ActorSystem<?> system) {
    Config config = system.settings().config();
    NodeConfiguration configuration = NodeConfiguration.of(config);
    BackupSchedule.Settings backups = BackupSchedule.Settings.of(config);
    OwnAddress address = OwnAddress.of(system);
    address.requireConfigured(configuration);
    requireRemoting(system, configuration);
    CoordinatorLeaseCheck.warn(config);
    DataDirectory data = open(system, configuration);
    if (data != null) {
      releaseAtTheEnd(system, data);
    }
    openTransport(system, data);
    LocalPekkoRaft raft = new LocalPekkoRaft(system, configuration, address, data);
    Clients.of(system).withhold(configuration.coordinationGroup());
    RemoteAdmin.of(system).answerFor(() -> raft.groups, configuration.coordinationGroup());
    ShutdownOrder.register(system, raft);
    BackupSchedule.start(system, backups, () -> raft.groups, raft::backupTroubled);
    if (configuration.coordinationAtOnce()) {
      raft.session();
    }
    return raft;
  }

  // --- where this process is

  /** Before anything is promised, not when the group is formed. */
  private static void requireRemoting(ActorSystem<?> system, NodeConfiguration configuration) {
    if (configuration.self() != null) {
      try {
        RemotingCheck.check(system);
      } catch (IllegalStateException unfit) {
        throw OperatorException.configuration(
            unfit.getMessage()
                + ". Or begin application.conf with include"
                + " classpath(\"pekko-raft-application.conf\").");
      }
      requireFrames(system, configuration, null);
    }
  }

  private static void requireFrames(
      ActorSystem<?> system, NodeConfiguration configuration, @Nullable String group) {
    try {
      RemotingCheck.checkSizes(system, configuration.protocol(), group);
    } catch (IllegalStateException unfit) {
      throw OperatorException.configuration(unfit.getMessage() + ".");
    }
  }

  private static @Nullable DataDirectory open(
      ActorSystem<?> system, NodeConfiguration configuration) {
    ListedMember self = configuration.self();
    if (self == null || configuration.dataDirectory() == null) {
      return null;
    }
    StorageProvider provider =
        StorageProvider.named(
            system.settings().config().getString(STORAGE), system.dynamicAccess().classLoader());
    boolean hasOthers = configuration.members().size() > 1 || joins(system);
    return DataDirectory.open(
        provider,
        configuration.dataDirectory(),
        new Ownership.Claim(
            configuration.cluster(),
            self.id(),
            self.witness(),
            configuration.readmitsItself(),
            hasOthers),
        TimeAndChance.of(system).random()::nextLong);
  }

  private static void openTransport(ActorSystem<?> system, @Nullable DataDirectory data) {
    try {
      Transport.open(system, data == null ? null : data.files());
    } catch (IllegalStateException unfit) {
      throw OperatorException.configuration(unfit.getMessage() + ".");
    }
  }

  /** After the log in it, and before anybody hears that the system has terminated. */
  private static void releaseAtTheEnd(ActorSystem<?> system, DataDirectory data) {
    try {
      WalStores logs = WalStores.get(system.classicSystem());
      system
          .classicSystem()
          .registerOnTermination(
              () -> {
                logs.closeAll();
                release(data);
              });
    } catch (RejectedExecutionException terminated) {
      release(data);
      throw terminated;
    }
  }

  private static void release(DataDirectory data) {
    try {
      data.close();
    } catch (IOException e) {
      LOG.warn("the data directory could not be unlocked: {}", e.toString());
    }
  }

  // --- where the others are

  private AddressActor.Settings whomToAsk(
      ActorSystem<?> system, NodeConfiguration configuration, String own, AddressBook book) {
    DataDirectory directory = data;
    LocalNode owner = directory == null ? null : directory.owner();
    Introduction self =
        new Introduction(
            configuration.cluster(),
            owner == null ? null : owner.id(),
            owner == null ? 0 : owner.incarnation(),
            TimeAndChance.of(system).random().nextLong(),
            own,
            true);
    Set<NodeId> listed =
        configuration.members().stream().map(ListedMember::id).collect(Collectors.toSet());
    AddressSettings addresses = configuration.addresses();
    return new AddressActor.Settings(
        self,
        listed,
        joins(system),
        book,
        ContactPoints.of(system, addresses, own),
        addresses.askInterval());
  }

  private static void admit(
      @Nullable ActorRef<AddressActor.Command> addresses, Configuration members) {
    if (addresses != null) {
      AddressActor.admit(
          addresses,
          members.members().stream().collect(Collectors.toMap(Member::id, Member::incarnation)));
    }
  }

  private final class AddressListener implements AddressActor.Listener {
    private final @Nullable AddressFile file;

    AddressListener(@Nullable DataDirectory data) {
      file = data == null ? null : new AddressFile(data.files());
    }

    @Override
    public void learnt(Map<NodeId, String> addresses) {
      if (file != null) {
        file.write(addresses);
      }
    }

    @Override
    public void secondSelf(Introduction other, boolean isNews) {
      String reason =
          "pekko-raft.node.id is '"
              + other.node()
              + "', and so it is in the process at "
              + other.address()
              + (sameDirectory(other) ? ", which has a copy of this data directory" : "")
              + ". Give each process its own id";
      if (isNews) {
        LOG.error("{}", reason);
      }
      refuse(reason);
    }
  }

  private boolean sameDirectory(Introduction other) {
    return data != null && data.owner().incarnation() == other.incarnation();
  }

  /**
   * No group is formed, joined or started with two processes of one id. Members that run find out
   * by themselves which of their peers are two, and count neither.
   */
  private synchronized void refuse(String reason) {
    secondSelf = reason;
    groups.values().forEach(member -> member.takeNoPart(reason));
  }

  // --- groups

  @Override
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // nobody calls it by this type
  public RaftMember start(
      String group, StateMachine stateMachine, Consumer<OperatorException> onFailure) {
    return start(RaftGroupSetup.of(group, stateMachine).onFailure(onFailure));
  }

  @Override
  public RaftMember start(RaftGroupSetup setup) {
    String group = setup.name();
    try {
      NameRules.check("a group's name", group);
    } catch (IllegalArgumentException wrong) {
      throw OperatorException.configuration("group '" + group + "': " + wrong.getMessage() + ".");
    }
    if (group.equals(here.configuration().coordinationGroup())) {
      throw OperatorException.configuration(
          "'"
              + group
              + "' is the group of singletons and leases (pekko-raft.coordination.group), which"
              + " starts by itself. Choose another name.");
    }
    return startMember(setup);
  }

  private synchronized LocalMember startMember(RaftGroupSetup setup) {
    String group = setup.name();
    if (stopping) {
      throw new IllegalStateException("the actor system is ending: no group is started any more");
    }
    if (groups.containsKey(group)) {
      throw new IllegalStateException(
          "the group '"
              + group
              + "' has been started in this actor system already; also after it was stopped, a"
              + " group starts again only in a new actor system");
    }
    DataDirectory directory = data;
    if (directory == null) {
      throw notAMember(group);
    }
    if (!secondSelf.isEmpty()) {
      throw OperatorException.configuration(secondSelf + ".");
    }
    requireFrames(here.system(), here.configuration(), group);
    LocalMember member =
        LocalMember.start(here, directory, group, setup.stateMachine(), setup.failureListener());
    groups.put(group, member);
    return member;
  }

  private OperatorException notAMember(String group) {
    NodeConfiguration configuration = here.configuration();
    List<NodeId> listed = configuration.members().stream().map(ListedMember::id).toList();
    return OperatorException.configuration(
        "the group '"
            + group
            + "' cannot be started here: pekko-raft.node.id is "
            + (configuration.id() == null
                ? "not set"
                : "'" + configuration.id() + "', which is not in")
            + (configuration.id() == null ? ", so this process is none of" : "")
            + " pekko-raft.node.members: "
            + listed
            + ". Only members host groups.");
  }

  @Override
  public Optional<RaftMember> group(String name) {
    return Optional.ofNullable(groups.get(name));
  }

  private void backupTroubled(String group, String reason) {
    LocalMember member = groups.get(group);
    if (member != null) {
      member.backupTroubled(reason);
    }
  }

  @Override
  public CompletionStage<RaftHealth> health() {
    CompletionStage<RaftHealth> all = CompletableFuture.completedFuture(healthOfStart());
    for (LocalMember member : groups.values()) {
      String name = member.identity().group();
      all = all.thenCombine(member.status(), (others, own) -> others.and(health(name, own)));
    }
    return all;
  }

  /**
   * The application may use the coordination group only once it is ready, so that group is started
   * here when it is the last one missing. By then the application has bound its metrics.
   */
  private RaftHealth healthOfStart() {
    if (awaited == null) {
      return RaftHealth.GOOD;
    }
    List<String> coordination = List.of(here.configuration().coordinationGroup());
    if (awaited.missing(groups.keySet()).equals(coordination)) {
      try {
        session();
      } catch (OperatorException | IllegalStateException cannotStart) {
        return new RaftHealth(true, false, String.valueOf(cannotStart.getMessage()));
      }
    }
    return awaited.health(groups.keySet());
  }

  private static RaftHealth health(String group, RaftStatus status) {
    RaftHealth health = RaftHealth.of(status);
    return health.ready()
        ? health
        : new RaftHealth(health.alive(), false, group + ": " + health.reason());
  }

  @Override
  public synchronized Session session() {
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
    DataDirectory directory = data;
    if (directory == null) {
      return Coordination.start(
          here.system(), settings, here.book()::addresses, null, session -> List.of());
    }
    CoordinationTable table = new CoordinationTable();
    LocalMember member = startMember(RaftGroupSetup.of(settings.group(), table));
    return Coordination.start(
        here.system(),
        settings,
        here.book()::addresses,
        new Coordination.Hosted(member, table, new OwnGroup(member::epoch, member::hasMemberAt)),
        new SessionsFile(directory.files())::begin);
  }

  // --- the end

  @Override
  public synchronized CompletionStage<Done> leave(Duration timeout) {
    stopping = true;
    groups.values().forEach(LocalMember::prepareToStop);
    Session present = session;
    return present == null
        ? CompletableFuture.completedFuture(Done.done())
        : ApplicationSession.direct(present).leave(timeout).handle((done, failure) -> Done.done());
  }

  @Override
  public List<LocalMember> groups() {
    return List.copyOf(groups.values());
  }
}
