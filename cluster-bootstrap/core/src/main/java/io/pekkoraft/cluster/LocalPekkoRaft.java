package io.pekkoraft.cluster;

import com.typesafe.config.Config;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.client.Clients;
import io.pekkoraft.cluster.address.AddressActor;
import io.pekkoraft.cluster.address.ClusterAddresses;
import io.pekkoraft.cluster.address.Introduction;
import io.pekkoraft.cluster.backup.BackupSchedule;
import io.pekkoraft.cluster.backup.BackupSource;
import io.pekkoraft.cluster.backup.FetchedBackups;
import io.pekkoraft.cluster.config.AddressSettings;
import io.pekkoraft.cluster.config.AddressSettings.From;
import io.pekkoraft.cluster.config.ConfigurationReader;
import io.pekkoraft.cluster.config.ContactPoints;
import io.pekkoraft.cluster.config.CoordinatorLeaseCheck;
import io.pekkoraft.cluster.config.CoreLibraries;
import io.pekkoraft.cluster.config.Development;
import io.pekkoraft.cluster.config.NodeConfiguration;
import io.pekkoraft.cluster.config.NodeConfiguration.ListedMember;
import io.pekkoraft.cluster.config.OwnAddress;
import io.pekkoraft.cluster.config.RemotingRequirements;
import io.pekkoraft.cluster.directory.AddressFile;
import io.pekkoraft.cluster.directory.ClientDirectory;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.InitMark;
import io.pekkoraft.cluster.directory.LocalNode;
import io.pekkoraft.cluster.directory.Ownership;
import io.pekkoraft.cluster.directory.RestoreMark;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.downing.actor.DowningStatus;
import io.pekkoraft.host.Host;
import io.pekkoraft.host.WriteGate;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NameRules;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.StorageProvider;
import io.pekkoraft.persistence.wal.WalStores;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.session.Session;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.time.RequestTimeout;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.AddressBook;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The implementation of {@link PekkoRaft}. */
final class LocalPekkoRaft extends PekkoRaft implements ShutdownOrder.Ending {
  private static final Logger LOG = LoggerFactory.getLogger(LocalPekkoRaft.class);

  private static final String STORAGE = "pekko-raft.node.storage-provider";

  private final ProcessContext here;

  /** Null in a client. */
  private final @Nullable DataDirectory data;

  /** Null in a client, which is ready without any group. */
  private final @Nullable AwaitedGroups awaited;

  private final @Nullable RestoreCheck restoreCheck;
  private final LocalGroups groups;
  private final CoordinationGroup coordination;
  private final GroupForming forming;
  private final List<SystemService> services;
  private final List<SystemGroup> systemGroups;
  private volatile boolean isEnding;

  private LocalPekkoRaft(
      ActorSystem<?> system,
      NodeConfiguration configuration,
      List<Function<ServiceContext, SystemService>> factories,
      OwnAddress address,
      @Nullable DataDirectory data) {
    super(TimeAndChance.of(system).clock());
    this.data = data;
    this.awaited =
        data == null ? null : new AwaitedGroups(data.groups(), system.settings().config());
    AddressBook book = new AddressBook(address.known(configuration, data));
    AtomicReference<@Nullable ActorRef<AddressActor.Command>> addresses = new AtomicReference<>();
    RestoreMark mark = data == null ? null : RestoreMark.open(data);
    here =
        new ProcessContext(
            system,
            configuration,
            address.text(),
            address.list(configuration),
            book,
            joins(system),
            data == null
                ? InitMark.NONE
                : InitMark.open(data, ConfigurationReader.needsInit(system)),
            members -> admit(addresses.get(), members),
            () -> isEnding,
            mark == null ? WriteGate.OPEN : mark,
            this::mayTell,
            new ConcurrentSkipListMap<>(),
            new ConcurrentSkipListSet<>());
    restoreCheck = data == null || mark == null ? null : RestoreCheck.begin(here, data, mark);
    groups = new LocalGroups(here, data, restoreCheck);
    here.init().onChange(() -> here.mayBlock().execute(groups::reconsider));
    forming = new GroupForming(here, groups);
    coordination = new CoordinationGroup(here, groups);

    ServiceContext context = new ServiceContext(here, groups, awaited);
    services = factories.stream().map(factory -> factory.apply(context)).toList();
    systemGroups = new ArrayList<>(List.of(coordination));
    services.forEach(service -> systemGroups.addAll(service.systemGroups()));
    if (configuration.addresses().from() != From.CONFIGURATION) {
      // The address actor starts last, because its listener needs the groups.
      addresses.set(
          AddressActor.start(
              system,
              discoverySettings(system, configuration, address.text(), book),
              new AddressListener(data)));
    }
  }

  private boolean mayTell(String process) {
    return restoreCheck == null || restoreCheck.mayTell(process);
  }

  private static boolean joins(ActorSystem<?> system) {
    return system.settings().config().getBoolean(ConfigurationReader.JOIN);
  }

  /**
   * @throws OperatorException if the configuration is invalid
   */
  static LocalPekkoRaft create(ActorSystem<?> system) {
    Config config = system.settings().config();
    NodeConfiguration configuration = NodeConfiguration.of(config);
    if (Development.isOn(config)) {
      Development.prepare(system, configuration);
    }
    BackupSchedule.Settings backups = BackupSchedule.Settings.of(config);
    boolean expectsFetches = FetchedBackups.interval(config).isPresent();
    ClassLoader loader = system.dynamicAccess().classLoader();
    CoreLibraries.check(configuration.self() != null, loader);
    List<Function<ServiceContext, SystemService>> services =
        SystemServices.enabledProviders(system).stream()
            .map(provider -> provider.configure(config, configuration, loader))
            .toList();
    OwnAddress address = OwnAddress.of(system);
    address.requireConfigured(configuration);
    RemotingRequirements.check(system, configuration);
    CoordinatorLeaseCheck.warn(config);
    DataDirectory data = open(system, configuration);
    if (data != null) {
      LOG.info("the data directory is {}", data.path());
      releaseOnTermination(system, data);
      FetchedBackups.of(system).open(data.files(), expectsFetches);
    }
    openTransport(system, data);
    LocalPekkoRaft raft = new LocalPekkoRaft(system, configuration, services, address, data);
    List<String> withheld =
        raft.systemGroups.stream().filter(SystemGroup::isWithheld).map(SystemGroup::name).toList();
    withheld.forEach(Clients.of(system)::withhold);
    if (data != null) {
      // Register the backup source before the groups. The command-line tool expects an inventory
      // from a process that reports groups.
      var local =
          new LocalBackups(
              data, raft.groups, Objects.requireNonNull(raft.awaited), raft.systemGroups);
      RemoteAdmin.of(system)
          .answerFor(new BackupSource(system, data.owner().id(), raft.here.book(), local));
    }
    RemoteAdmin.of(system).answerFor(raft.groups::byName, withheld);
    Clients.of(system).referTo(raft.groups::otherPlacesFor);
    ShutdownOrder.register(system, raft);
    BackupSchedule.start(
        system,
        address.text(),
        raft.systemGroups.stream().anyMatch(SystemGroup::isPartition),
        backups,
        raft.groups::byName,
        raft.groups::backupTroubled);
    raft.groups.resumeDeletions();
    raft.systemGroups.stream().filter(SystemGroup::startsAtOnce).forEach(SystemGroup::start);
    raft.services.forEach(SystemService::start);
    if (!raft.services.isEmpty() || ClusterAddresses.hasCluster(system)) {
      RemoteAdmin.of(system)
          .answerCondition(
              new LocalCondition(raft.here, raft, raft.services, raft.systemGroups)::check);
    }
    RemoteAdmin.of(system).answerFor(raft.forming); // last, so raft init sees all system groups
    return raft;
  }

  // --- data directory and transport

  private static @Nullable DataDirectory open(
      ActorSystem<?> system, NodeConfiguration configuration) {
    ListedMember self = configuration.self();
    if (configuration.dataDirectory() == null) {
      return null;
    }
    StorageProvider provider =
        StorageProvider.named(
            system.settings().config().getString(STORAGE), system.dynamicAccess().classLoader());
    if (self == null) {
      ClientDirectory.requireNoMember(provider, configuration.dataDirectory());
      return null;
    }
    boolean hasOthers = configuration.members().size() > 1;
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
      Host.of(system).open(data == null ? null : data.files());
    } catch (IllegalStateException unfit) {
      throw OperatorException.configuration(unfit.getMessage() + ".");
    }
  }

  /**
   * Unlocks the data directory at shutdown: after its write-ahead log is closed, and before the
   * actor system reports that it has terminated.
   */
  private static void releaseOnTermination(ActorSystem<?> system, DataDirectory data) {
    try {
      WalStores logs = WalStores.get(system.classicSystem());
      system
          .classicSystem()
          .registerOnTermination(() -> {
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

  // --- address discovery

  private AddressActor.Settings discoverySettings(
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

  private void admit(@Nullable ActorRef<AddressActor.Command> addresses, Configuration members) {
    if (restoreCheck != null) {
      restoreCheck.onMembers(members);
    }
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
    public void foundProcesses() {
      if (restoreCheck != null) {
        restoreCheck.onProcessesFound();
      }
    }

    @Override
    public void learnt(Map<NodeId, String> addresses) {
      if (file != null) {
        file.write(addresses);
      }
    }

    @Override
    public void duplicateProcess(Introduction other, boolean isNews) {
      String reason =
          "pekko-raft.node.id is '"
              + other.node()
              + "', but the same id is used by the process at "
              + other.address()
              + (sameDirectory(other) ? ", which has a copy of this data directory" : "")
              + ". Give each process its own id";
      if (isNews) {
        LOG.error("{}", reason);
      }
      groups.refuseAsDuplicate(reason);
    }
  }

  private boolean sameDirectory(Introduction other) {
    return data != null && data.owner().incarnation() == other.incarnation();
  }

  // --- groups

  @Override
  public boolean isMember() {
    return data != null;
  }

  @Override
  public RaftMember start(RaftGroupSetup setup) {
    requireApplicationGroup(setup.name(), "starts by itself. Choose another name");
    return groups.start(setup);
  }

  @Override
  public <S> ReplicatedRef<S> start(Replicated<S> definition) {
    return start(definition, UnaryOperator.identity());
  }

  @Override
  public <S> ReplicatedRef<S> start(
      Replicated<S> definition, UnaryOperator<RaftGroupSetup> options) {
    ActorSystem<?> system = here.system();
    RaftGroupSetup setup = RaftGroupSetup.of(definition.name(), definition.stateMachine(system));
    return definition.ref(system, start(options.apply(setup)));
  }

  @Override
  public <S> ReplicatedRef<S> connect(Replicated<S> definition) {
    return definition.ref(here.system(), DistantGroup.find(here.system(), definition.name()));
  }

  @Override
  public CompletionStage<List<String>> form(Duration timeout) {
    return forming.formAll(Objects.requireNonNull(timeout, "timeout"));
  }

  @Override
  public CompletionStage<Done> form(String group, Collection<String> founders, Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    requireApplicationGroup(group, "is formed by raft init or PekkoRaft.form(timeout)");
    return forming.form(group, RaftGroupSetup.founders(group, founders), timeout);
  }

  @Override
  public CompletionStage<Done> delete(String group, Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    requireApplicationGroup(group, "cannot be deleted");
    CompletionStage<Done> deleted =
        groups.delete(group, () -> Objects.requireNonNull(awaited).forget(group));
    String late = "the group '" + group + "' is not deleted yet; the deletion goes on";
    return Completions.of(here.system())
        .handOver(
            Deadlines.fail(here.system(), deleted.toCompletableFuture().copy(), timeout, late));
  }

  /**
   * Rejects a name that is invalid, is reserved, or belongs to a system group.
   *
   * @param refusal the end of the error message for a system group
   */
  private void requireApplicationGroup(String group, String refusal) {
    try {
      NameRules.check("a group's name", group);
    } catch (IllegalArgumentException wrong) {
      throw OperatorException.configuration("group '" + group + "': " + wrong.getMessage() + ".");
    }
    services.forEach(service -> service.requireUnreserved(group));
    for (SystemGroup system : systemGroups) {
      if (system.name().equals(group)) {
        throw OperatorException.configuration(
            "'" + group + "' is " + system.description() + ", which " + refusal + ".");
      }
    }
  }

  @Override
  public Optional<RaftMember> group(String name) {
    return Optional.ofNullable(groups.byName().get(name));
  }

  @Override
  public List<String> groupNames() {
    return listing().local(awaited == null ? List.of() : awaited.held());
  }

  @Override
  public CompletionStage<Map<String, List<String>>> groupNamesByProcess(Duration timeout) {
    return listing().byProcess(timeout);
  }

  private GroupListing listing() {
    return new GroupListing(
        here, groups, name -> systemGroups.stream().anyMatch(group -> group.name().equals(name)));
  }

  @Override
  public CompletionStage<RaftHealth> health() {
    CompletionStage<RaftHealth> ofGroups =
        awaited == null
            ? CompletableFuture.completedFuture(RaftHealth.GOOD)
            : new ProcessHealth(awaited, groups, systemGroups).check();
    for (SystemService service : services) {
      ofGroups = ofGroups.thenCombine(service.health(), RaftHealth::and);
    }
    return ofGroups.thenApply(health -> health.and(DowningStatus.of(here.system()).health()));
  }

  @Override
  public Session session() {
    return coordination.session();
  }

  List<SystemService> services() {
    return services;
  }

  // --- members

  @Override
  public CompletionStage<MembershipReport> addLearner(String id, Duration timeout) {
    return membership().addLearner(NodeId.of(id), timeout);
  }

  @Override
  public CompletionStage<MembershipReport> promoteMember(String id, Duration timeout) {
    return membership().promote(NodeId.of(id), timeout);
  }

  @Override
  public CompletionStage<MembershipReport> removeMember(String id, Duration timeout) {
    NodeId node = NodeId.of(id);
    Function<Duration, CompletionStage<MembershipReport>> removal =
        left -> membership().remove(node, left);
    for (SystemService service : services) {
      Function<Duration, CompletionStage<MembershipReport>> guarded = removal;
      removal = left -> service.guardRemoval(node, left, guarded);
    }
    return removal.apply(timeout);
  }

  @Override
  Duration requestTimeout() {
    return RequestTimeout.of(here.system());
  }

  private ProcessMembership membership() {
    return new ProcessMembership(here, groups, awaited == null ? List.of() : awaited.held());
  }

  // --- shutdown

  @Override
  public CompletionStage<Done> leave(Duration timeout) {
    isEnding = true;
    CompletionStage<Done> all = CompletableFuture.completedFuture(Done.done());
    for (SystemGroup group : systemGroups) {
      all = all.thenCombine(group.leave(timeout), (others, own) -> own);
    }
    return all;
  }

  @Override
  public List<LocalMember> groups() {
    return groups.all();
  }
}
