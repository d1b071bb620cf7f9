package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.ThreeMembers.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import org.junit.jupiter.api.Test;

class SecretInTestKitTest {
  @Test
  void the_configuration_of_production_runs_in_the_test_kit_without_its_secret() {
    ApplicationTestKit kit =
        ApplicationTestKit.of(system -> PekkoRaft.get(system).start(GROUP, new Structures()))
            .config(
                """
                include classpath("pekko-raft-application.conf")
                include classpath("pekko-raft-secret.conf")
                pekko-raft.secret.file = "/only/in/production"
                pekko.remote.artery.bind.hostname = 0.0.0.0
                """);
    try (ThreeMembers three = new ThreeMembers(kit)) {
      assertThat(three.cluster.names()).anyMatch(at -> three.member(at).leadership() != null);
    }
  }
}
