package io.pekkoraft.transport.tls;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.pekko.event.NoMarkerLogging$;
import org.apache.pekko.remote.artery.tcp.ConfigSSLEngineProvider;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests the reloading of key stores and the expiry warnings, with a controlled clock. */
@Tag("slow")
class CertificateRenewalTest {
  private static final String PASSWORD = "changeme";
  private static final Instant START = Instant.parse("2020-01-01T00:00:00Z");

  @TempDir static Path issued;
  @TempDir Path temp;

  private final Logger logger = (Logger) LoggerFactory.getLogger("io.pekkoraft.transport");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private Instant now = START;

  @BeforeAll
  static void issueCertificates() throws Exception {
    issue("year", "2020/01/01", 365);
    issue("week", "2020/12/30", 8);
  }

  private static void issue(String name, String from, int days) {
    Program.ofJdk("keytool")
        .with(
            "-J-XX:TieredStopAtLevel=1",
            "-J-Duser.timezone=UTC",
            "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
            "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
            "-J-Dkeystore.pkcs12.macIterationCount=1",
            "-genkeypair",
            "-keyalg",
            "EC",
            "-dname",
            "CN=" + name,
            "-startdate",
            from + " 00:00:00",
            "-validity",
            Integer.toString(days),
            "-keystore",
            issued.resolve(name).toString(),
            "-storepass",
            PASSWORD)
        .output();
  }

  @BeforeEach
  void listen() throws IOException {
    install("year");
    Files.copy(issued.resolve("year"), temp.resolve("trust"));
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
  }

  private void install(String name) throws IOException {
    Files.copy(issued.resolve(name), temp.resolve("keys"), REPLACE_EXISTING);
  }

  private void day(int day) {
    now = START.plus(Duration.ofDays(day));
  }

  private SSLEngineProvider provider() {
    Config config =
        ConfigFactory.parseMap(
                Map.of(
                    "key-store", temp.resolve("keys").toString(),
                    "trust-store", temp.resolve("trust").toString()))
            .withFallback(
                ConfigFactory.defaultReference()
                    .getConfig("pekko.remote.artery.ssl.config-ssl-engine"));
    return new ConfigSSLEngineProvider(config, NoMarkerLogging$.MODULE$);
  }

  private KeyStores stores() throws IOException {
    KeyStores stores =
        new KeyStores(
            List.of(temp.resolve("keys"), temp.resolve("trust")), this::provider, () -> now);
    assertThat(shownAfterReload(stores)).isEqualTo("CN=year");
    return stores;
  }

  private static String shownAfterReload(KeyStores stores) throws IOException {
    stores.reload();
    return ShownCertificates.of(stores.current()).get(0).getSubjectX500Principal().getName();
  }

  private List<String> logged(Level level) {
    return log.list.stream()
        .filter(event -> event.getLevel().equals(level))
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  @Test
  void a_renewed_certificate_is_used_as_soon_as_it_is_valid() throws IOException {
    KeyStores stores = stores();
    day(360);
    install("week");
    assertThat(shownAfterReload(stores)).isEqualTo("CN=year");
    day(364);
    assertThat(shownAfterReload(stores)).isEqualTo("CN=week");
    assertThat(logged(Level.WARN)).isEmpty();
  }

  @Test
  void an_expired_certificate_does_not_replace_a_valid_one() throws IOException {
    KeyStores stores = stores();
    day(366);
    install("week");
    assertThat(shownAfterReload(stores)).isEqualTo("CN=week");
    install("year");
    assertThat(shownAfterReload(stores)).isEqualTo("CN=week");
    assertThat(logged(Level.WARN)).singleElement().asString().contains("expired at 2020-12-31");
  }

  @Test
  void a_changed_trust_store_is_loaded_and_unchanged_files_are_not() throws IOException {
    KeyStores stores = stores();
    SSLEngineProvider first = stores.current();
    stores.reload();
    assertThat(stores.current()).isSameAs(first);
    Files.copy(issued.resolve("week"), temp.resolve("trust"), REPLACE_EXISTING);
    stores.reload();
    assertThat(stores.current()).isNotSameAs(first);
  }

  @Test
  void a_truncated_missing_or_empty_key_store_is_reported_once_and_ignored() throws Exception {
    KeyStores stores = stores();
    Path keys = temp.resolve("keys");
    Files.write(keys, new byte[] {0x30, (byte) 0x82});
    assertThat(shownAfterReload(stores)).isEqualTo("CN=year");
    Files.delete(keys);
    assertThat(shownAfterReload(stores)).isEqualTo("CN=year");
    KeyStore empty = KeyStore.getInstance("PKCS12");
    empty.load(null, null);
    try (OutputStream out = Files.newOutputStream(keys)) {
      empty.store(out, PASSWORD.toCharArray());
    }
    assertThat(shownAfterReload(stores)).isEqualTo("CN=year");
    assertThat(shownAfterReload(stores)).isEqualTo("CN=year");
    assertThat(logged(Level.WARN)).hasSize(3).noneMatch(line -> line.contains(PASSWORD));

    day(364);
    install("week");
    assertThat(shownAfterReload(stores)).isEqualTo("CN=week");
  }

  private CertificateExpiry expiry(List<X509Certificate> chain) {
    return new CertificateExpiry("tests", "Renew it.", () -> chain, () -> now);
  }

  private void checkOn(CertificateExpiry expiry, int... days) {
    for (int day : days) {
      day(day);
      expiry.check();
    }
  }

  @Test
  void a_warning_is_logged_daily_for_two_weeks_before_expiry_and_an_error_after_it()
      throws IOException {
    CertificateExpiry expiry = expiry(ShownCertificates.of(provider()));
    assertThat(expiry.secondsLeft()).isNaN();
    checkOn(expiry, 0, 350);
    assertThat(expiry.secondsLeft()).isEqualTo(15 * 86_400.0);
    assertThat(logged(Level.WARN)).isEmpty();

    checkOn(expiry, 352, 352, 353);
    assertThat(logged(Level.WARN))
        .hasSize(2)
        .containsOnly(
            "the certificate for tests (CN=year) expires at 2020-12-31T00:00:00Z. Renew it.");

    checkOn(expiry, 366, 366);
    assertThat(expiry.secondsLeft()).isNegative();
    assertThat(logged(Level.ERROR)).singleElement().asString().contains("expired at 2020-12-31");
  }

  @Test
  void a_short_lived_certificate_causes_a_warning_only_in_the_last_quarter_of_its_life()
      throws IOException {
    install("week");
    CertificateExpiry expiry = expiry(ShownCertificates.of(provider()));
    checkOn(expiry, 364, 369);
    assertThat(logged(Level.WARN)).isEmpty();
    checkOn(expiry, 371);
    assertThat(logged(Level.WARN)).hasSize(1);
  }

  @Test
  void the_time_left_for_a_certificate_chain_is_that_of_the_certificate_that_expires_first()
      throws IOException {
    X509Certificate year = ShownCertificates.of(provider()).get(0);
    install("week");
    CertificateExpiry expiry = expiry(List.of(ShownCertificates.of(provider()).get(0), year));
    checkOn(expiry, 364);
    assertThat(expiry.secondsLeft()).isEqualTo(86_400.0);
  }
}
