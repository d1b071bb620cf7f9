package io.pekkoraft.cluster.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenRemotingTest {

  @ParameterizedTest
  @CsvSource({
    "tcp, 192.0.2.1, '', true",
    "aeron-udp, 192.0.2.1, '', true",
    "tcp, 127.0.0.1, 0.0.0.0, true",
    "tls-tcp, 192.0.2.1, '', false",
    "tcp, 192.0.2.1, 127.0.0.1, false",
    "tcp, localhost, '', false",
    "tcp, [::1], '', false"
  })
  void remoting_counts_as_open_if_it_listens_on_a_non_loopback_address_without_tls(
      String transport, String canonical, String bound, boolean isOpen) {
    Config config =
        ConfigFactory.parseMap(Map.of("transport", transport, "bind.hostname", bound))
            .atPath("pekko.remote.artery");
    assertThat(OpenRemoting.isOpen(config, canonical)).isEqualTo(isOpen);
  }
}
