package io.pekkoraft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.host.SettingsReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.util.WildcardIndex;
import org.apache.pekko.util.WildcardTree;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.CollectionConverters;

@Tag("slow")
class RemotingCheckTest {

  private static void check(String overrides) {
    check(overrides, RemotingCheck::check);
  }

  private static void check(String overrides, Consumer<ActorSystem<?>> check) {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "check",
            ConfigFactory.parseString(
                    "pekko.loglevel = ERROR\npekko.remote.warn-about-direct-use = off\n"
                        + "pekko.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }\n"
                        + overrides)
                .withFallback(ConfigFactory.load()));
    try {
      check.accept(system);
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  @Test
  void actor_ref_compression_is_rejected_with_advice() {
    assertThatThrownBy(() -> check("pekko.actor.provider = remote"))
        .hasMessageContaining("pekko.remote.artery.advanced.compression.actor-refs.max = off");
  }

  @Test
  void the_check_passes_without_compression_or_without_remoting() {
    assertThatCode(() ->
            check(
                "pekko.actor.provider = remote\n"
                    + "pekko.remote.artery.advanced.compression.actor-refs.max = off"))
        .doesNotThrowAnyException();
    assertThatCode(() -> check("")).doesNotThrowAnyException();
  }

  @Test
  void settings_that_allow_oversized_messages_are_rejected_with_advice() {
    String remote = "pekko.actor.provider = remote\n";
    assertThatCode(() -> checkSizes(remote)).doesNotThrowAnyException();
    assertThatThrownBy(() -> checkSizes(remote + "pekko-raft.snapshot-part-bytes = 8 MiB"))
        .hasMessageContaining("pekko-raft.snapshot-part-bytes allows messages of 8396800 bytes")
        .hasMessageContaining("pekko.remote.artery.advanced.maximum-frame-size");
    assertThatCode(() ->
            checkSizes(
                remote
                    + "pekko-raft.max-command-bytes = 9 MiB\n"
                    + "pekko.remote.artery.advanced.maximum-frame-size = 10 MiB"))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> checkSizes(remote + "pekko-raft.max-command-bytes = 9 MiB"))
        .hasMessageContaining("Set pekko-raft.max-command-bytes to 8380416 or less")
        .hasMessageContaining("maximum-frame-size to at least 9445376")
        .hasMessageContaining("add \"/system/pekko-raft-shop\"");
    assertThatThrownBy(() -> checkSizes(remote + "pekko-raft.max-append-entries = 1050000"))
        .hasMessageContaining("Set pekko-raft.max-append-entries to 1035264 or less");
    assertThatCode(() -> checkSizes("pekko-raft.max-command-bytes = 9 MiB"))
        .doesNotThrowAnyException();
  }

  @Test
  void a_low_limit_on_uncommitted_bytes_lowers_the_default_size_limit_for_commands() {
    checkSettings("pekko-raft.max-uncommitted-bytes = 512 KiB", 512 << 10);
    checkSettings("pekko-raft.max-uncommitted-bytes = 2 MiB", 1028 << 10);
  }

  private static void checkSettings(String overrides, int maxCommandBytes) {
    Config config = ConfigFactory.parseString(overrides).withFallback(ConfigFactory.load());
    assertThat(SettingsReader.protocol(config.getConfig("pekko-raft")).maxCommandBytes())
        .isEqualTo(maxCommandBytes);
  }

  @Test
  void the_large_frame_size_applies_only_if_the_member_is_a_large_message_destination() {
    String large =
        """
        pekko.actor.provider = remote
        pekko-raft.max-command-bytes = 9 MiB
        pekko.remote.artery.advanced.maximum-large-frame-size = 10 MiB
        pekko.remote.artery.large-message-destinations = ["%s"]
        """;
    for (String own :
        List.of("/system/pekko-raft-shop", "/system/pekko-*", "/system/*", "/system/**", "/**")) {
      assertThatCode(() -> checkSizes(large.formatted(own))).as(own).doesNotThrowAnyException();
    }
    for (String other :
        List.of("/user/reports", "/user/**", "/system/pekko-raft-other", "/system/*/x")) {
      assertThatThrownBy(() -> checkSizes(large.formatted(other)))
          .as(other)
          .hasMessageContaining("pekko-raft.max-command-bytes");
    }
  }

  @Test
  void large_message_destinations_are_matched_as_artery_matches_them() {
    List<String> names = List.of("system", "sys*", "*", "pekko-raft-shop", "pekko-*", "a", "**");
    List<String> destinations = new ArrayList<>();
    names.forEach(one -> destinations.add("/" + one));
    names.forEach(one -> names.forEach(two -> destinations.add("/" + one + "/" + two)));
    for (String destination : destinations) {
      Config config =
          ConfigFactory.parseMap(
                  Map.of("pekko.remote.artery.large-message-destinations", List.of(destination)))
              .withFallback(ConfigFactory.load());
      WildcardIndex<String> arterys =
          new WildcardIndex<String>(WildcardTree.apply(), WildcardTree.apply())
              .insert(destination.substring(1).split("/"), "large");
      for (List<String> path :
          List.of(
              List.of("system"),
              List.of("system", "pekko-raft-shop"),
              List.of("system", "pekko-raft-shop", "a"),
              List.of("user", "a"))) {
        boolean large = arterys.find(CollectionConverters.asScala(path)).isDefined();
        assertThat(RemotingCheck.frameBytes(config, "/" + String.join("/", path)))
            .as("%s for %s", destination, path)
            .isEqualTo(large ? 2 << 20 : 256 << 10);
      }
    }
  }

  private static void checkSizes(String overrides) {
    check(
        overrides,
        system ->
            RemotingCheck.checkSizes(
                system,
                SettingsReader.protocol(system.settings().config().getConfig("pekko-raft")),
                "shop"));
  }
}
