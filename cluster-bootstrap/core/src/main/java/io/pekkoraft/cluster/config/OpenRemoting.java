package io.pekkoraft.cluster.config;

import com.typesafe.config.Config;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns at the start if other machines can use this process's remoting without a certificate. */
public final class OpenRemoting {
  private static final Logger LOG = LoggerFactory.getLogger(OpenRemoting.class);

  private OpenRemoting() {}

  public static void warn(ActorSystem<?> system) {
    // A simulated process has an address, but no socket.
    boolean listens =
        ((ExtendedActorSystem) system.classicSystem()).provider() instanceof RemoteActorRefProvider;
    if (listens && isOpen(system.settings().config(), system.address().getHost().orElse(""))) {
      LOG.warn(
          "Remoting at {} has no TLS, so every machine that reaches it can read, change and erase"
              + " all data. Turn TLS on, or keep the network private (docs/operations/secure.md).",
          system.address());
    }
  }

  static boolean isOpen(Config config, String canonicalHost) {
    Config artery = config.getConfig("pekko.remote.artery");
    String bound = artery.getString("bind.hostname");
    return !artery.getString("transport").equalsIgnoreCase("tls-tcp")
        && !isLoopback(bound.isEmpty() ? canonicalHost : bound);
  }

  /**
   * Whether the host is a loopback address. The lookup is cheap, because Artery has just resolved
   * the same host. Artery's placeholders, such as {@code <getHostAddress>}, stand for the local
   * host.
   */
  private static boolean isLoopback(String host) {
    try {
      return (host.startsWith("<") ? InetAddress.getLocalHost() : InetAddress.getByName(host))
          .isLoopbackAddress();
    } catch (UnknownHostException unknown) {
      return false;
    }
  }
}
