package io.pekkoraft.transport;

import io.pekkoraft.transport.tls.KeyStores;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.Option;

/**
 * Wraps Pekko's {@code ConfigSSLEngineProvider}, so that new connections pick up a replaced key
 * store or trust store. Pekko's {@code RotatingKeysSSLEngineProvider} is not used because it needs
 * different files, RSA keys, and a name that all certificates share.
 *
 * <p>Configurations name this class in {@code pekko.remote.artery.ssl.ssl-engine-provider}.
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
