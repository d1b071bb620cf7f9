package io.pekkoraft.transport.tls;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Refuses a process that other machines could use without credentials, and one that would run in
 * plain text although it was given a secret.
 */
public final class OpenRemoting {
  private static final Logger LOG = LoggerFactory.getLogger(OpenRemoting.class);
  private static final String TRUST = "pekko-raft.trust-network";
  private static final String CLASSIC = "pekko.remote.classic.netty.tcp";
  private static final String MANUAL = " (docs/operations/secure.md)";

  private static final String SELECT =
      "include classpath(\"pekko-raft-secret.conf\") below pekko-raft's other includes";

  private static final String OR_TRUST =
      ". Only if the network is protected otherwise, set "
          + TRUST
          + " = on (PEKKO_RAFT_TRUST_NETWORK=on) instead"
          + MANUAL;

  /** Runs the check once for each actor system. Pekko remembers a failure too. */
  private static final ExtensionId<Extension> ONCE =
      new ExtensionId<>() {
        @Override
        public Extension createExtension(ActorSystem<?> system) {
          try {
            check((ExtendedActorSystem) system.classicSystem());
          } catch (IllegalStateException refused) {
            LOG.error("the actor system is terminated, because {}.", refused.getMessage());
            // Not on this thread, because a task of the shutdown may wait for this extension.
            system.executionContext().execute(system::terminate);
            throw refused;
          }
          return new Extension() {};
        }
      };

  private OpenRemoting() {}

  /**
   * Checks an actor system before it serves anything. A refusal terminates the actor system,
   * because its remoting already listens. Blocks the first time.
   *
   * @throws IllegalStateException if it is refused; the message says what to do
   */
  public static void check(ActorSystem<?> system) {
    Extension unused = ONCE.apply(system);
  }

  private static void check(ExtendedActorSystem system) {
    if (!listens(system)) {
      return;
    }
    Config config = system.settings().config();
    check(config, System.getenv());
    if (SharedSecretTls.isSelected(config) && Tls.provider(system) instanceof SharedSecretTls tls) {
      logState(tls, config);
    } else if (Tls.isEnabled(config)) {
      checkKeyStores(system, config);
    }
  }

  /**
   * Warns if an actor system ignores the secret. It is only refused once it uses pekko-raft,
   * because the variable may be meant for another actor system of the process.
   */
  public static void warnOfUnusedSecret(ActorSystem<?> system) {
    Config config = system.settings().config();
    if (listens((ExtendedActorSystem) system.classicSystem())
        && !Tls.isEnabled(config)
        && GroupSecret.isGiven(config, System.getenv())) {
      LOG.warn("{}.", unusedSecret("remoting at " + system.address() + " runs in plain text"));
    }
  }

  /** A simulated process has an address, but no socket. */
  public static boolean listens(ExtendedActorSystem system) {
    return system.provider() instanceof RemoteActorRefProvider;
  }

  /**
   * Checks all that the settings show, before an actor system listens. Blocks.
   *
   * @throws IllegalStateException if they are refused; the message says what to do
   */
  public static void check(Config config, Map<String, String> environment) {
    if (SharedSecretTls.isSelected(config)) {
      PlainText plainText = PlainText.of(config);
      if (GroupSecret.read(config, environment) == null) {
        refuseIfExposed(config, "it has no secret. " + giveSecret() + OR_TRUST);
      } else if (plainText.isAccepted()) {
        refuseIfExposed(
            config,
            ("%s (%s) lets connections without the secret in. Remove it. While you turn the secret"
                    + " on in a running group, set %s = on (PEKKO_RAFT_TRUST_NETWORK=on) instead%s")
                .formatted(PlainText.KEY, PlainText.VARIABLE, TRUST, MANUAL));
      }
    } else if (!Tls.isEnabled(config)) {
      if (GroupSecret.isGiven(config, environment)) {
        throw new IllegalStateException(unusedSecret("remoting would run in plain text"));
      }
      refuseIfExposed(
          config,
          "it has no TLS. " + giveSecret() + ". In an application, also " + SELECT + OR_TRUST);
    }
  }

  private static String giveSecret() {
    return "Give all processes the same secret in %s or %s; `raft secret` prints one"
        .formatted(GroupSecret.VARIABLE, GroupSecret.FILE_VARIABLE);
  }

  private static String unusedSecret(String instead) {
    return ("a secret is given in %s or its file, but %s. To use the secret, %s, and do not set"
            + " pekko.remote.artery.transport or ssl-engine-provider. Otherwise unset the secret%s")
        .formatted(GroupSecret.VARIABLE, instead, SELECT, MANUAL);
  }

  private static void checkKeyStores(ExtendedActorSystem system, Config config) {
    boolean hasSecret = GroupSecret.isGiven(config, System.getenv());
    String unused = unusedSecret("remoting is configured for key stores");
    SSLEngineProvider provider;
    try {
      provider = Tls.provider(system);
    } catch (IllegalStateException noStores) {
      // Probably a later include has replaced the provider of pekko-raft-secret.conf.
      throw hasSecret ? new IllegalStateException(unused, noStores) : noStores;
    }
    if (hasSecret) {
      LOG.warn("{}.", unused);
    }
    if (provider != null && !provider.createServerSSLEngine("localhost", 0).getNeedClientAuth()) {
      refuseIfExposed(
          config,
          "its TLS demands no certificate from them. Set"
              + " pekko.remote.artery.ssl.config-ssl-engine.require-mutual-authentication = on, or"
              + " use "
              + GroupSecret.VARIABLE
              + OR_TRUST);
    }
  }

  private static void logState(SharedSecretTls tls, Config config) {
    PlainText plainText = tls.plainText();
    if (tls.secret() == null) {
      boolean isLocal = boundHosts(config).allMatch(OpenRemoting::isLoopback);
      LOG.atLevel(isLocal ? Level.INFO : Level.WARN)
          .log(
              "this process has no secret, so remoting runs in plain text, although Pekko calls its"
                  + " transport tls-tcp");
    } else if (plainText.isAccepted()) {
      LOG.warn(
          "connections without the secret are still accepted, because {} is {}. Take the next step"
              + " when all processes have taken this one{}.",
          PlainText.KEY,
          plainText.name().toLowerCase(Locale.ROOT),
          MANUAL);
    } else {
      LOG.info("only processes with the group's secret can connect");
    }
  }

  /**
   * Returns whether the operator has said that something else protects the network.
   *
   * @throws IllegalStateException if the setting is neither on nor off
   */
  public static boolean trustsNetwork(Config config) {
    String value = GroupSecret.unquoted(config.getString(TRUST)).toLowerCase(Locale.ROOT);
    try {
      return !value.isEmpty() && ConfigFactory.parseMap(Map.of(TRUST, value)).getBoolean(TRUST);
    } catch (ConfigException.WrongType other) {
      throw new IllegalStateException(
          TRUST + " (PEKKO_RAFT_TRUST_NETWORK) must be on or off", other);
    }
  }

  private static void refuseIfExposed(Config config, String why) {
    if (trustsNetwork(config)) {
      return;
    }
    for (String host : boundHosts(config).toList()) {
      if (!isLoopback(host)) {
        throw new IllegalStateException(
            "every machine that reaches this process at %s could read, change and erase all data: %s"
                .formatted(host, why));
      }
    }
  }

  /** Returns the hosts at which remoting and the direct connections listen. */
  private static Stream<String> boundHosts(Config config) {
    Stream<String> remoting =
        config.getBoolean("pekko.remote.artery.enabled")
            ? first(config.getConfig("pekko.remote.artery"), "bind.hostname", "canonical.hostname")
            : Stream.concat(
                    first(config.getConfig(CLASSIC), "bind-hostname", "hostname"),
                    Stream.of("<getHostAddress>"))
                .limit(1);
    Config lane = config.getConfig("pekko-raft.lane");
    return lane.getBoolean("enabled")
        ? Stream.concat(remoting, first(lane, "bind-host", "host"))
        : remoting;
  }

  private static Stream<String> first(Config section, String... keys) {
    return Stream.of(keys).map(section::getString).filter(host -> !host.isEmpty()).limit(1);
  }

  /** Artery's placeholders, such as {@code <getHostAddress>}, stand for the local host. */
  public static boolean isLoopback(String host) {
    try {
      return (host.startsWith("<") ? InetAddress.getLocalHost() : InetAddress.getByName(host))
          .isLoopbackAddress();
    } catch (UnknownHostException unknown) {
      return false;
    }
  }
}
