package io.pekkoraft.transport;

import io.pekkoraft.transport.tls.KeyStores;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.Option;

/**
 * Pekko's {@code ConfigSSLEngineProvider}, with the same settings, except that new connections use
 * a key store or trust store that has been replaced. Pekko creates it from {@code
 * pekko.remote.artery.ssl.ssl-engine-provider}, so its name appears in configurations.
 */
public final class ReloadingSslEngineProvider implements SSLEngineProvider {
  private final KeyStores stores;

  public ReloadingSslEngineProvider(ActorSystem system) {
    stores = KeyStores.of(system);
  }

  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    return stores.current().createServerSSLEngine(hostname, port);
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    return stores.current().createClientSSLEngine(hostname, port);
  }

  @Override
  public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    return stores.current().verifyClientSession(hostname, session);
  }

  @Override
  public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    return stores.current().verifyServerSession(hostname, session);
  }
}
