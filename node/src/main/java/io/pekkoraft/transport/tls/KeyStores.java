package io.pekkoraft.transport.tls;

import com.typesafe.config.Config;
import io.pekkoraft.time.TimeAndChance;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.dispatch.Dispatchers;
import org.apache.pekko.remote.artery.tcp.ConfigSSLEngineProvider;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key store and trust store of an actor system, loaded again when their files change. Artery
 * and the direct connections share one instance, so they always present the same certificate. The
 * files are polled on the blocking dispatcher. Reading them on demand is not an option, because
 * Artery may request an SSL engine on a thread that also runs members, and that thread must not
 * block.
 */
public final class KeyStores implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(KeyStores.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Id ID = new Id();

  private static final class Id extends AbstractExtensionId<KeyStores> {
    @Override
    public KeyStores createExtension(ExtendedActorSystem system) {
      Config config =
          system.settings().config().getConfig("pekko.remote.artery.ssl.config-ssl-engine");
      KeyStores stores =
          new KeyStores(
              List.of(
                  Path.of(config.getString("key-store")), Path.of(config.getString("trust-store"))),
              () -> new ConfigSSLEngineProvider(system),
              TimeAndChance.of(Adapter.toTyped(system)).clock());
      var unused =
          system
              .scheduler()
              .scheduleWithFixedDelay(
                  INTERVAL,
                  INTERVAL,
                  stores::reload,
                  system.dispatchers().lookup(Dispatchers.DefaultBlockingDispatcherId()));
      return stores;
    }
  }

  /**
   * A key store and trust store that have been loaded, but are not used until their certificate
   * becomes valid.
   */
  private record Pending(SSLEngineProvider provider, X509Certificate certificate) {}

  private final List<Path> files;
  private final Supplier<SSLEngineProvider> load;
  private final InstantSource clock;
  private List<ByteBuffer> contents;
  private @Nullable Pending pending;
  private volatile SSLEngineProvider current;

  /**
   * @param load creates a provider that reads the files when it is first used
   */
  KeyStores(List<Path> files, Supplier<SSLEngineProvider> load, InstantSource clock) {
    this.files = files;
    this.load = load;
    this.clock = clock;
    this.contents = read();
    this.current = load.get();
  }

  public static KeyStores of(ActorSystem system) {
    return ID.get(system);
  }

  /** The provider for new connections. */
  public SSLEngineProvider current() {
    return current;
  }

  /**
   * Loads the files if they have changed. If the new files are unusable, a warning is logged once.
   * Blocks.
   */
  synchronized void reload() {
    List<ByteBuffer> now = read();
    if (!now.equals(contents)) {
      contents = now;
      pending = tryToLoad();
    }
    Pending next = pending;
    if (next != null && !clock.instant().isBefore(next.certificate().getNotBefore().toInstant())) {
      pending = null;
      current = next.provider();
      LOG.info(
          "reloaded {}: new connections use a certificate that is valid until {}",
          files,
          next.certificate().getNotAfter().toInstant());
    }
  }

  private @Nullable Pending tryToLoad() {
    try {
      SSLEngineProvider provider = load.get();
      X509Certificate certificate = ShownCertificates.of(provider).get(0);
      Instant from = certificate.getNotBefore().toInstant();
      Instant until = certificate.getNotAfter().toInstant();
      if (clock.instant().isAfter(until)) {
        return refused("the certificate expired at " + until);
      }
      if (clock.instant().isBefore(from)) {
        LOG.info(
            "{} changed, and will be used from {}, when the certificate is valid", files, from);
      }
      return new Pending(provider, certificate);
    } catch (IOException | RuntimeException unusable) {
      return refused(Tls.rootMessage(unusable));
    }
  }

  private @Nullable Pending refused(String reason) {
    LOG.warn(
        "{} changed, but cannot be used: {}. The previous key store and trust store stay in use.",
        files,
        reason);
    return null;
  }

  private List<ByteBuffer> read() {
    return files.stream().map(KeyStores::read).toList();
  }

  private static ByteBuffer read(Path file) {
    try {
      return ByteBuffer.wrap(Files.readAllBytes(file));
    } catch (IOException unreadable) {
      return ByteBuffer.allocate(0); // tryToLoad reports the error
    }
  }
}
