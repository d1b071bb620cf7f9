package io.pekkoraft.transport.tls;

import io.pekkoraft.time.TimeAndChance;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the TLS certificate that a process presents, and warns once a day when the certificate
 * is about to expire. For a certificate chain, it monitors the certificate that expires first.
 * Thread-safe.
 */
public final class CertificateExpiry {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateExpiry.class);
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration NOTICE = Duration.ofDays(14);
  private static final Duration REPEAT = Duration.ofDays(1);

  /** Supplies the chain that is presented to new connections. May block. */
  public interface Source {
    List<X509Certificate> chain() throws IOException;
  }

  private record Warning(X509Certificate certificate, boolean expired, Instant time) {}

  private final String use;
  private final String remedy;
  private final Source source;
  private final InstantSource clock;
  private volatile @Nullable X509Certificate shown;
  private @Nullable Warning last;

  CertificateExpiry(String use, String remedy, Source source, InstantSource clock) {
    this.use = use;
    this.remedy = remedy;
    this.source = source;
    this.clock = clock;
  }

  /**
   * Checks now, and then periodically until the system ends. Blocks.
   *
   * @param use the certificate's purpose, which follows "the certificate for" in log messages
   * @param remedy a sentence that says how to renew the certificate
   */
  public static CertificateExpiry watch(
      ActorSystem<?> system, String use, String remedy, Source source) {
    CertificateExpiry expiry =
        new CertificateExpiry(use, remedy, source, TimeAndChance.of(system).clock());
    expiry.check();
    var unused =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                INTERVAL,
                INTERVAL,
                expiry::check,
                system
                    .dispatchers()
                    .lookup(DispatcherSelector.fromConfig("pekko-raft.blocking-dispatcher")));
    return expiry;
  }

  /** Seconds until the certificate expires: negative afterwards, and NaN if it is unknown. */
  public double secondsLeft() {
    X509Certificate certificate = shown;
    return certificate == null ? Double.NaN : left(certificate).toSeconds();
  }

  synchronized void check() {
    try {
      shown =
          source.chain().stream()
              .min(Comparator.comparing(X509Certificate::getNotAfter))
              .orElse(null);
    } catch (IOException | RuntimeException unknown) {
      // Keep monitoring the last known certificate.
      LOG.debug("the certificate for {} cannot be determined: {}", use, unknown.toString());
    }
    X509Certificate certificate = shown;
    if (certificate != null && left(certificate).compareTo(notice(certificate)) <= 0) {
      warn(new Warning(certificate, left(certificate).isNegative(), clock.instant()));
    }
  }

  private Duration left(X509Certificate certificate) {
    return Duration.between(clock.instant(), certificate.getNotAfter().toInstant());
  }

  /**
   * Returns how long before the expiry the warnings begin. This is at most a quarter of the
   * certificate's lifetime. A short-lived certificate is usually renewed when a third of its
   * lifetime is left, so it causes no warning.
   */
  private static Duration notice(X509Certificate certificate) {
    Duration quarter =
        Duration.between(
                certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant())
            .dividedBy(4);
    return quarter.compareTo(NOTICE) < 0 ? quarter : NOTICE;
  }

  private void warn(Warning warning) {
    Warning before = last;
    if (before != null
        && before.certificate().equals(warning.certificate())
        && before.expired() == warning.expired()
        && warning.time().isBefore(before.time().plus(REPEAT))) {
      return;
    }
    last = warning;
    String subject = warning.certificate().getSubjectX500Principal().getName();
    Instant end = warning.certificate().getNotAfter().toInstant();
    if (warning.expired()) {
      LOG.error(
          "the certificate for {} ({}) expired at {}, so new connections fail. {}",
          use,
          subject,
          end,
          remedy);
    } else {
      LOG.warn("the certificate for {} ({}) expires at {}. {}", use, subject, end, remedy);
    }
  }
}
