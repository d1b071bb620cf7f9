package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

/**
 * Tests the errors for a system service that cannot be loaded. The journal serves as an example,
 * because its jar is not on the class path of this module's tests.
 */
class SystemServicesTest {

  private static void start(String settings) {
    Config config = ConfigFactory.load(ConfigFactory.parseString(settings));
    ActorSystem.create(Behaviors.empty(), "shop", config).terminate();
  }

  @Test
  void the_error_for_a_missing_journal_jar_names_the_dependency() {
    assertThatThrownBy(() -> start("include classpath(\"pekko-raft-journal.conf\")"))
        .hasStackTraceContaining("Add the dependency io.pekkoraft:pekko-raft-journal-plugin");
  }

  @Test
  void a_provider_that_cannot_be_loaded_is_named() {
    assertThatThrownBy(() -> start("pekko-raft.system-services.shop = shop.Missing"))
        .hasStackTraceContaining("pekko-raft.system-services names shop.Missing");
  }
}
