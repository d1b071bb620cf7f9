package io.pekkoraft.transport.tls;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OpenRemotingTest {
  private static final String INCLUDE = "include classpath(\"pekko-raft-secret.conf\")\n";
  private static final String REACHABLE = "pekko.remote.artery.canonical.hostname = 192.0.2.1\n";
  private static final String TRUSTED = "pekko-raft.trust-network = on\n";
  private static final Map<String, String> SECRET =
      Map.of(GroupSecret.VARIABLE, GroupSecret.random());

  private static Config config(String text) {
    return ConfigFactory.parseString("pekko.remote.artery.canonical.hostname = 127.0.0.1\n" + text)
        .withFallback(ConfigFactory.defaultReference());
  }

  private static void assertStarts(String settings, Map<String, String> environment) {
    assertThatNoException().isThrownBy(() -> OpenRemoting.check(config(settings), environment));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        REACHABLE,
        REACHABLE + INCLUDE,
        REACHABLE + "pekko.remote.artery.transport = aeron-udp",
        "pekko.remote.artery.bind.hostname = 0.0.0.0",
        "pekko.remote.artery.bind.hostname = \"::\"",
        "pekko-raft.lane.host = 192.0.2.1",
        "pekko-raft.lane.bind-host = 0.0.0.0",
        "pekko.remote { artery.enabled = off, classic.netty.tcp.hostname = 192.0.2.1 }"
      })
  void plain_text_that_other_machines_can_reach_is_refused_unless_the_network_is_trusted(
      String settings) {
    assertThatIllegalStateException()
        .isThrownBy(() -> OpenRemoting.check(config(settings), Map.of()))
        .withMessageMatching(".*PEKKO_RAFT_SECRET.*raft secret.*pekko-raft.trust-network = on.*");
    assertStarts(TRUSTED + settings, Map.of());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        INCLUDE,
        "pekko.remote.artery.canonical.hostname = localhost",
        "pekko.remote.artery.canonical.hostname = \"[::1]\"",
        REACHABLE + "pekko.remote.artery.bind.hostname = 127.0.0.1",
        "pekko-raft.lane { host = 192.0.2.1, bind-host = 127.0.0.1 }",
        "pekko-raft.lane { enabled = off, bind-host = 0.0.0.0 }",
        REACHABLE + "pekko.remote.artery.transport = TLS-TCP"
      })
  void a_loopback_address_or_key_stores_need_no_secret(String settings) {
    assertStarts(settings, Map.of());
  }

  /** Docker leaves the quotes of an environment file in place. */
  @Test
  void the_values_of_the_variables_may_have_quotes_or_be_empty() {
    String trust = REACHABLE + "pekko-raft.trust-network = ";
    assertStarts(trust + "'on'", Map.of());
    assertStarts(INCLUDE + REACHABLE + "pekko-raft.secret.plain-text = \"\"", SECRET);
    assertStarts(INCLUDE + TRUSTED + "pekko-raft.secret.plain-text = 'send'", SECRET);
    assertThatIllegalStateException()
        .isThrownBy(() -> OpenRemoting.check(config(trust + "\"\""), Map.of()))
        .withMessageContaining("it has no TLS");
    assertThatIllegalStateException()
        .isThrownBy(() -> OpenRemoting.check(config(trust + "maybe"), Map.of()))
        .withMessageContaining("must be on or off");
  }

  @Test
  void the_secret_is_enough_at_any_address() {
    assertStarts(INCLUDE + REACHABLE, SECRET);
  }

  @ParameterizedTest
  @ValueSource(strings = {"send", "accept"})
  void the_open_steps_of_the_switch_need_a_trusted_network(String step) {
    String settings = INCLUDE + REACHABLE + "pekko-raft.secret.plain-text = " + step + "\n";
    assertThatIllegalStateException()
        .isThrownBy(() -> OpenRemoting.check(config(settings), SECRET))
        .withMessageContainingAll("PEKKO_RAFT_PLAIN_TEXT", "trust-network = on");
    assertStarts(settings + TRUSTED, SECRET);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", TRUSTED, INCLUDE + "pekko.remote.artery.transport = tcp"})
  void a_secret_that_would_not_be_used_is_refused_even_at_a_loopback_address(String settings) {
    assertThatIllegalStateException()
        .isThrownBy(() -> OpenRemoting.check(config(settings), SECRET))
        .withMessageContainingAll("plain text", "pekko-raft-secret.conf");
  }
}
