package io.pekkoraft.downing.actor;

import static io.pekkoraft.downing.actor.GatedSystems.INCLUDE;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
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
  private static final String SETTINGS =
      """
      pekko.actor.deployment."/renamed/singleton".mailbox = pekko-raft.downing.mailbox
      pekko.actor.deployment."/covered/*".mailbox = pekko-raft.downing.mailbox
      pekko.cluster.split-brain-resolver.stable-after = 1 m
      """;

  private final Map<String, Integer> starts = new ConcurrentHashMap<>();
  private final Queue<String> warnings = new ConcurrentLinkedQueue<>();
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
  void only_settings_that_bypass_the_gate_or_the_lease_cause_warnings() {
    ClusterShardingSettings sharding = ClusterShardingSettings.create(system);
    ClusterSingletonManagerSettings renamed =
        ClusterSingletonManagerSettings.create(system).withSingletonName("job");
    ActorRef covered = singleton("covered", renamed);
    entities("careful", supervised(counted("careful").withMailbox(MAILBOX)), sharding);
    singleton("renamed", renamed);
    entities("supervised", supervised(counted("supervised")), sharding);
    singleton("singletonManagerFree", ClusterSingletonManagerSettings.create(noLease("singleton")));
    entities("free", counted("free"), ClusterShardingSettings.create(noLease("sharding")));
    Config majority = changed("sharding", "coordinator-state.write-majority-plus = 3");
    entities("majority", counted("majority"), ClusterShardingSettings.create(majority));

    assertThat(warnings).anyMatch(line -> line.contains("split-brain-resolver.stable-after"));
    untilWarned("/renamed/job", "\"/renamed/*\".mailbox");
    untilWarned("/supervised/", "withMailbox");
    untilWarned("/singletonManagerFree", "pekko-raft.downing.lease");
    untilWarned("/sharding/majority", "write-majority-plus = all");
    untilWarned("/sharding/free", "pekko-raft.downing.lease");
    assertThat(warnings)
        .noneMatch(
            line -> line.matches(".*/(covered|careful|thing|sharded-|singletonManagerone).*"));
    assertThat(((ActorRefWithCell) covered).children().count(SettingsFromCodeIT::hasGate))
        .as("the singleton is gated, but not the manager's other child")
        .isOne();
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

  private Config noLease(String section) {
    return changed(section, "use-lease = \"\"");
  }

  private Config changed(String section, String setting) {
    return ConfigFactory.parseString(setting)
        .withFallback(system.settings().config().getConfig("pekko.cluster." + section));
  }

  private Props counted(String name) {
    return Adapter.props(
        () ->
            Behaviors.setup(
                context -> {
                  starts.merge(name, 1, Integer::sum);
                  return Behaviors.ignore();
                }));
  }

  private static Props supervised(Props child) {
    Duration second = Duration.ofSeconds(1);
    return BackoffSupervisor.props(BackoffOpts.onStop(child, "child", second, second, 0));
  }

  private ActorRef singleton(String name, ClusterSingletonManagerSettings settings) {
    ActorRef manager =
        system.systemActorOf(
            ClusterSingletonManager.props(counted(name), PoisonPill.getInstance(), settings), name);
    nodes.until(name + " runs", () -> starts.containsKey(name));
    return manager;
  }

  private ActorRef entities(String type, Props props, ClusterShardingSettings settings) {
    ShardRegion.MessageExtractor extractor =
        new ShardRegion.HashCodeMessageExtractor(1) {
          @Override
          public String entityId(Object message) {
            return message.toString();
          }
        };
    ActorRef region = ClusterSharding.get(system).start(type, props, settings, extractor);
    region.tell("one", ActorRef.noSender());
    nodes.until(type + " runs", () -> starts.containsKey(type));
    return region;
  }
}
