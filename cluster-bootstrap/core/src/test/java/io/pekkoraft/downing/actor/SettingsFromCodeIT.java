package io.pekkoraft.downing.actor;

import static io.pekkoraft.downing.actor.GatedSystems.INCLUDE;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.PekkoRaft;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.cluster.singleton.ClusterSingletonManager;
import org.apache.pekko.cluster.singleton.ClusterSingletonManagerSettings;
import org.apache.pekko.event.Logging;
import org.apache.pekko.pattern.BackoffOpts;
import org.apache.pekko.pattern.BackoffSupervisor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Tests Sharding and Singleton settings that an application builds in code. The node checks its
 * configuration at startup, but that check cannot see such settings.
 */
@Tag("slow")
@Tag("downing")
@Tag("pekko-internals")
class SettingsFromCodeIT {
  private static final Logger LOG = (Logger) LoggerFactory.getLogger(Downing.class);
  private static final String MAILBOX = "pekko-raft.downing.mailbox";
  private static final String LEASE = "pekko-raft.downing.lease";
  private static final String SETTINGS =
      """
      pekko.actor.deployment."/renamed/singleton".mailbox = pekko-raft.downing.mailbox
      pekko.actor.deployment."/covered/*".mailbox = pekko-raft.downing.mailbox
      pekko.cluster.split-brain-resolver.stable-after = 1 m
      pekko.cluster.sharding.distributed-data.durable.keys = []
      pekko.persistence.journal.plugin = pekko.persistence.journal.inmem
      """;

  private final Map<String, Integer> starts = new ConcurrentHashMap<>();
  private final Queue<String> warnings = new ConcurrentLinkedQueue<>();
  private final Queue<String> errors = new ConcurrentLinkedQueue<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          if (event.getLevel().equals(Level.WARN)) {
            warnings.add(event.getFormattedMessage());
          }
        }
      };
  private final Level levelBefore = LOG.getLevel();
  private GatedSystems nodes;
  private ExtendedActorSystem system;

  @BeforeEach
  void start(@TempDir Path temp) {
    appender.start();
    LOG.addAppender(appender);
    LOG.setLevel(Level.WARN);
    nodes = new GatedSystems(temp);
    nodes.startAll(1, INCLUDE + nodes.members(0) + SETTINGS);
    system = (ExtendedActorSystem) nodes.get(0).classicSystem();
    Props listener =
        Adapter.props(() ->
            Behaviors.<Logging.Error>receiveMessage(error -> {
              for (Throwable cause = error.cause(); cause != null; cause = cause.getCause()) {
                errors.add(cause.toString());
              }
              return Behaviors.same();
            }));
    system.eventStream().subscribe(system.systemActorOf(listener, "errors"), Logging.Error.class);
  }

  @AfterEach
  void stop() {
    LOG.detachAppender(appender);
    LOG.setLevel(levelBefore);
    nodes.close();
  }

  @Test
  void stopped_entities_start_again_even_if_their_shard_coordinator_is_set_to_use_the_lease() {
    ActorRef region =
        entities(
            "leased",
            counted("leased"),
            ClusterShardingSettings.create(system)
                .withCoordinatorSingletonSettings(ClusterSingletonManagerSettings.create(system)));

    Gate.of(nodes.get(0)).stopWork(0);

    nodes.until(
        "the entity starts again",
        () -> {
          region.tell("one", ActorRef.noSender());
          return starts.getOrDefault("leased", 0) > 1;
        });
    assertThat(warnings).noneMatch(line -> line.contains("leased"));
  }

  @Test
  void only_actors_that_bypass_the_gate_cause_warnings() {
    ClusterShardingSettings sharding = ClusterShardingSettings.create(system);
    ClusterSingletonManagerSettings renamed =
        ClusterSingletonManagerSettings.create(system).withSingletonName("job");
    ActorRef covered = singleton("covered", renamed);
    entities("careful", supervised(counted("careful").withMailbox(MAILBOX)), sharding);
    singleton("renamed", renamed);
    entities("supervised", supervised(counted("supervised")), sharding);

    assertThat(warnings).anyMatch(line -> line.contains("split-brain-resolver.stable-after"));
    untilWarned("/renamed/job", "\"/renamed/*\".mailbox");
    untilWarned("/supervised/", "withMailbox");
    assertThat(warnings)
        .noneMatch(
            line -> line.matches(".*/(covered|careful|thing|sharded-|singletonManagerone).*"));
    assertThat(((ActorRefWithCell) covered).children().count(SettingsFromCodeIT::hasGate))
        .as("the singleton is gated, but not the manager's other child")
        .isOne();
  }

  @Test
  void entities_and_singletons_that_could_run_twice_do_not_start_and_their_node_is_not_ready() {
    String noLease = "use-lease = \"\"";
    Config majority = changed("sharding", "coordinator-state.write-majority-plus = 3");
    assertThat(health().ready()).isTrue();

    assertRefused("free", ClusterShardingSettings.create(changed("sharding", noLease)), LEASE);
    assertRefused("majority", ClusterShardingSettings.create(majority), "majority-plus = all");
    String name = "singletonManagerFree";
    ActorRef manager =
        manager(name, ClusterSingletonManagerSettings.create(changed("singleton", noLease)));
    untilRefused(name, LEASE, 1, () -> {});

    nodes.until("the manager does not try again", manager::isTerminated);
    assertThat(health().ready()).isFalse();
    assertThat(health().toString()).contains("/sharding/free", LEASE);
    nodes.untilAllAnswer(0);
  }

  @Test
  void entities_that_code_remembers_do_not_start_with_a_store_that_only_the_include_chose() {
    var included = ClusterShardingSettings.create(system).withRememberEntities(true);
    assertRefused("included", included, "remember-entities-store = ddata");
    assertThat(health().ready()).isFalse();

    Config ddata = changed("sharding", "remember-entities = on, remember-entities-store = ddata");
    entities("chosen", counted("chosen"), ClusterShardingSettings.create(ddata));
  }

  private RaftHealth health() {
    return PekkoRaft.get(nodes.get(0)).health().toCompletableFuture().join();
  }

  /** Waits for two refusals, to show that a second attempt does not start the entity either. */
  private void assertRefused(String type, ClusterShardingSettings settings, String advice) {
    ActorRef region = region(type, counted(type), settings);
    untilRefused(type, advice, 2, () -> region.tell("one", ActorRef.noSender()));
  }

  private void untilRefused(String name, String advice, int times, Runnable attempt) {
    nodes.until(
        name + " starts or is refused",
        () -> {
          attempt.run();
          return starts.containsKey(name)
              || errors.stream()
                      .filter(it -> it.contains("/" + name) && it.contains(advice))
                      .count()
                  >= times;
        });
    assertThat(starts).doesNotContainKey(name);
  }

  private static boolean hasGate(ActorRef actor) {
    var cell = (org.apache.pekko.actor.ActorCell) ((ActorRefWithCell) actor).underlying();
    return cell.mailbox().messageQueue() instanceof GatedMailbox.GatedQueue;
  }

  private void untilWarned(String actor, String advice) {
    nodes.until(
        "a warning names " + actor,
        () -> warnings.stream().anyMatch(line -> line.contains(actor) && line.contains(advice)));
  }

  private Config changed(String section, String setting) {
    return ConfigFactory.parseString(setting)
        .withFallback(system.settings().config().getConfig("pekko.cluster." + section));
  }

  private Props counted(String name) {
    return Adapter.props(() ->
        Behaviors.setup(context -> {
          starts.merge(name, 1, Integer::sum);
          return Behaviors.ignore();
        }));
  }

  private static Props supervised(Props child) {
    Duration second = Duration.ofSeconds(1);
    return BackoffSupervisor.props(BackoffOpts.onStop(child, "child", second, second, 0));
  }

  private ActorRef singleton(String name, ClusterSingletonManagerSettings settings) {
    ActorRef manager = manager(name, settings);
    nodes.until(name + " runs", () -> starts.containsKey(name));
    return manager;
  }

  private ActorRef manager(String name, ClusterSingletonManagerSettings settings) {
    return system.systemActorOf(
        ClusterSingletonManager.props(counted(name), PoisonPill.getInstance(), settings), name);
  }

  private ActorRef region(String type, Props props, ClusterShardingSettings settings) {
    ShardRegion.MessageExtractor extractor =
        new ShardRegion.HashCodeMessageExtractor(1) {
          @Override
          public String entityId(Object message) {
            return message.toString();
          }
        };
    return ClusterSharding.get(system).start(type, props, settings, extractor);
  }

  private ActorRef entities(String type, Props props, ClusterShardingSettings settings) {
    ActorRef region = region(type, props, settings);
    region.tell("one", ActorRef.noSender());
    nodes.until(type + " runs", () -> starts.containsKey(type));
    return region;
  }
}
