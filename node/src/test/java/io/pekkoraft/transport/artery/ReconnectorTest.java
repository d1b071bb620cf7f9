package io.pekkoraft.transport.artery;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.remote.UniqueAddress;
import org.junit.jupiter.api.Test;

class ReconnectorTest {
  private static final Config UNTRUSTING =
      ConfigFactory.parseString(
          """
          pekko {
            loglevel = OFF
            logger-startup-timeout = 60s
            actor.provider = remote
            actor.testkit.typed { single-expect-default = 30s, system-shutdown-default = 60s }
            remote.artery {
              canonical { hostname = "127.0.0.1", port = 0 }
              bind.bind-timeout = 30s
              untrusted-mode = on
            }
          }
          """);

  @Test
  void a_peer_in_untrusted_mode_answers_the_reconnectors_liveness_probe() {
    ActorTestKit own = ActorTestKit.create("own", UNTRUSTING);
    ActorTestKit peer = ActorTestKit.create("peer", UNTRUSTING);
    try {
      TestProbe<Object> answers = own.createTestProbe();

      Reconnector.probe(own.system(), new UniqueAddress(peer.system().address(), 7), answers.ref());

      assertThat(answers.expectMessageClass(ActorIdentity.class).correlationId()).isEqualTo(7L);
    } finally {
      own.shutdownTestKit();
      peer.shutdownTestKit();
    }
  }
}
