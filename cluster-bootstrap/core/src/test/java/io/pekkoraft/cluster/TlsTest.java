package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.metrics.RaftMetrics;
import io.pekkoraft.testing.Checkout;
import io.pekkoraft.testing.Program;
import io.pekkoraft.transport.Transport;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * When Artery uses TLS, its keys also protect the direct connections between members, which bypass
 * Artery.
 */
@Tag("slow")
class TlsTest {
  private static final String[] TRUSTED = {"a", "b", "c", "shop", "elsewhere"};

  private static final double DAY = 86_400;

  /** Prevents unwanted elections on a busy machine. */
  private static final String LONG_TIMEOUT = "pekko-raft.election-timeout = 2 s";

  /** TLS settings, keyed by the name of the certificate that the process presents. */
  private static final Map<String, String> CONFIGURATIONS = new HashMap<>();

  @TempDir static Path keys;
  @TempDir Path temp;

  @BeforeAll
  static void create() throws Exception {
    Certificates certificates = new Certificates(keys);
    for (String member : List.of("a", "b", "c")) {
      certificates.create(member, "ip:127.0.0.1,dns:" + member + ".example");
    }
    certificates.create("shop", "dns:shop.example");
    certificates.create("elsewhere", "dns:elsewhere.example");
    certificates.create("foreign", "ip:127.0.0.1");
    for (String name : List.of("a", "b", "c", "shop", "elsewhere", "foreign")) {
      CONFIGURATIONS.put(name, certificates.configuration(name, TRUSTED));
    }
  }

  private static RaftMember start(Systems systems, String id, String certificate) {
    String tls = Objects.requireNonNull(CONFIGURATIONS.get(certificate));
    return PekkoRaft.get(systems.start(id, tls + LONG_TIMEOUT)).start("counter", new Counter());
  }

  private static boolean areConnected(Systems systems, String one, String other) {
    ActorSystem<Void> system = systems.running(one);
    String address = "pekko://" + Systems.NAME + "@127.0.0.1:" + systems.port(other);
    return Transport.of(system).isConnected(address);
  }

  private static long term(RaftMember member) {
    return member.status().toCompletableFuture().join().term();
  }

  @Test
  void a_member_with_an_untrusted_certificate_cannot_reach_the_others() throws Exception {
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      List<RaftMember> members = new ArrayList<>();
      for (String id : List.of("a", "b", "c")) {
        members.add(start(systems, id, id));
      }
      Systems.count(members.get(0), "first");
      Systems.await(
          "c is connected to another member",
          () -> areConnected(systems, "c", "a") || areConnected(systems, "c", "b"));

      systems.kill("c");
      Systems.count(members.get(0), "without c"); // if c was the leader, waits for a new one
      long term = term(members.get(0));
      RaftMember foreign = start(systems, "c", "foreign");
      Systems.await("c wants votes", () -> role(foreign) == RaftStatus.Role.PRE_CANDIDATE);
      for (int i = 0; i < 20; i++) {
        Systems.count(members.get(i % 2), "beside c " + i);
      }
      assertThat(term(members.get(0))).isEqualTo(term);
      assertThat(foreign.status().toCompletableFuture().join().leader()).isNull();
      assertThat(areConnected(systems, "c", "a") || areConnected(systems, "a", "c")).isFalse();

      systems.kill("c");
      Systems.count(start(systems, "c", "c"), "with c again");
    }
  }

  @Test
  void tls_that_demands_no_certificate_is_refused_where_other_machines_can_reach_it() {
    String settings =
        CONFIGURATIONS.get("a")
            + """
            pekko.remote.artery.ssl.config-ssl-engine.require-mutual-authentication = off
            pekko-raft.lane.bind-host = 0.0.0.0
            """;
    try (Systems systems = new Systems(temp, "a")) {
      assertThatThrownBy(() -> PekkoRaft.get(systems.start("a", settings)))
          .hasMessageContaining("require-mutual-authentication = on");
    }
  }

  @Test
  void a_renewed_certificate_is_used_by_artery_and_by_the_members_connections() throws Exception {
    Certificates made = new Certificates(keys);
    made.create("old", "ip:127.0.0.1", 2);
    made.create("renewed", "ip:127.0.0.1", 90);
    try (Systems systems = new Systems(temp, "a", "b")) {
      ActorSystem<Void> system = systems.start("a", made.configuration("old", "b") + LONG_TIMEOUT);
      PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
      RaftMetrics.bind(system, registry);
      RaftMember a = PekkoRaft.get(system).start("counter", new Counter());
      PekkoRaft.get(systems.start("b", made.configuration("b", "old") + LONG_TIMEOUT))
          .start("counter", new Counter());
      Systems.count(a, "first");
      Gauge expiry = registry.get("pekko.raft.certificate.expiry").gauge();
      assertThat(expiry.value()).isBetween(DAY, 2 * DAY);
      assertThat(registry.scrape()).contains("pekko_raft_certificate_expiry_seconds{");

      Files.copy(made.store("renewed"), made.store("old"), StandardCopyOption.REPLACE_EXISTING);
      Systems.await("the metric shows the renewal", () -> expiry.value() > 80 * DAY);
      shakeHands(systems.port("a"), made.keys("renewed"));

      // Simulates the expiry of the old certificate: after its restart, b no longer accepts it.
      systems.kill("b");
      RaftMember b =
          PekkoRaft.get(systems.start("b", made.configuration("b", "renewed") + LONG_TIMEOUT))
              .start("counter", new Counter());
      Systems.count(b, "second");
      Systems.await("they are connected", () -> areConnected(systems, "b", "a"));
    }
  }

  /** Fails unless the process at this port presents a trusted certificate. */
  private static void shakeHands(int port, KeyStore trusted) throws Exception {
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(null, trust.getTrustManagers(), null);
    try (SSLSocket socket =
        (SSLSocket)
            context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(60_000);
      socket.startHandshake();
    }
  }

  private static RaftStatus.Role role(RaftMember member) {
    return member.status().toCompletableFuture().join().role();
  }

  @Test
  void members_connect_with_certificates_that_are_made_as_the_manual_says() throws Exception {
    String page = Files.readString(Checkout.file("docs/operations/secure.md"));
    int begin = page.indexOf("# Once.");
    String commands = page.substring(begin, page.indexOf("```", begin));
    Program.of("bash", "-euc", commands.replace("10.0.0.1", "127.0.0.1"))
        .in(temp)
        .variable("KEY_STORE_PASSWORD", Certificates.PASSWORD)
        .variable("TRUST_STORE_PASSWORD", Certificates.PASSWORD)
        .output();

    String tls =
        Certificates.configuration(temp.resolve("node.p12"), temp.resolve("authority.p12"));
    try (Systems systems = new Systems(temp, "a", "b")) {
      PekkoRaft.get(systems.start("b", tls + LONG_TIMEOUT)).start("counter", new Counter());
      Systems.count(
          PekkoRaft.get(systems.start("a", tls + LONG_TIMEOUT)).start("counter", new Counter()),
          "first");
      Systems.await("they are connected", () -> areConnected(systems, "a", "b"));
    }
  }

  @Test
  void
      members_that_share_a_certificate_connect_directly_but_a_member_whose_certificate_names_another_host_uses_artery()
          throws Exception {
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      RaftMember a = start(systems, "a", "shop");
      start(systems, "b", "shop");
      RaftMember c = start(systems, "c", "elsewhere");
      Systems.count(c, "first");
      Systems.await("a and b are connected", () -> areConnected(systems, "a", "b"));
      Systems.count(a, "second");
      Systems.count(c, "third");
      assertThat(areConnected(systems, "c", "a") || areConnected(systems, "a", "c")).isFalse();
    }
  }
}
