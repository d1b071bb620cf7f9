package io.pekkoraft.cli.admin;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import io.pekkoraft.admin.files.ConfigurationFile;
import io.pekkoraft.transport.tls.OpenRemoting;
import io.pekkoraft.transport.tls.SharedSecretTls;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of the actor system that the command-line tool runs. Only transport settings
 * are taken from the application's configuration, so the tool never starts a node, whatever is on
 * its class path.
 */
final class ToolSettings {
  private static final String TRANSPORT = "pekko.remote.artery.transport";
  private static final String PROTOCOL = "pekko.remote.protocol-name";
  private static final String SSL = "pekko.remote.artery.ssl";
  private static final String SECRET = "pekko-raft.secret";
  private static final String FRAME = "pekko.remote.artery.advanced.maximum-frame-size";
  private static final String HOST = "pekko.remote.artery.canonical.hostname";

  /**
   * Has room for a part of a backup, which a member of 0.6.0 sends whole if its own frames allow
   * that. Artery allocates many buffers of this size, so it is no larger.
   */
  private static final long FRAME_BYTES = (512 + 64) << 10;

  /**
   * Settings that override all other sources, including system properties and any {@code
   * reference.conf}.
   */
  private static final String FIXED =
      """
      pekko {
        loglevel = OFF
        stdout-loglevel = OFF
        loggers = []
        extensions = []
        # This leaves out the extension that would load Pekko Typed's extensions.
        library-extensions = [
          "org.apache.pekko.serialization.SerializationExtension$"
          "org.apache.pekko.stream.SystemMaterializer$"
        ]
        actor.provider = remote
        remote.accept-protocol-names = [pekko, akka]
        remote.artery { canonical.port = 0, bind.port = "" }
        jvm-shutdown-hooks = off
        coordinated-shutdown { run-by-jvm-shutdown-hook = off, exit-jvm = off }
      }
      # The tool is short-lived, and members can reach it over Artery, so it needs no extra TCP connections.
      pekko-raft.lane.enabled = off
      # The tool serves nothing, and gets answers in plain text only from a member that trusts the network.
      pekko-raft.trust-network = on
      """;

  private ToolSettings() {}

  /**
   * @param file the application's configuration; null for the one that the application would load
   * @param here the address of the local network interface through which the members are reached
   * @param protocol the protocol name in the member's address; null for the configured one
   * @throws IllegalArgumentException if a setting that the tool needs cannot be read
   */
  static Config of(@Nullable Path file, InetAddress here, @Nullable String protocol) {
    Config included = ConfigFactory.parseResources("pekko-raft-application.conf");
    try {
      Config application =
          read(file)
              .withFallback(included)
              .withFallback(ConfigFactory.defaultReferenceUnresolved())
              .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
      Config tool =
          ConfigFactory.parseString(FIXED)
              .withFallback(
                  protocol == null
                      ? application.withOnlyPath(PROTOCOL)
                      : ConfigFactory.parseMap(Map.of(PROTOCOL, protocol)))
              .withFallback(connection(application, here))
              .withFallback(application.withOnlyPath(SECRET).resolve())
              .withFallback(ConfigFactory.parseMap(Map.of(HOST, literal(here))))
              .withFallback(included)
              .withFallback(ConfigFactory.defaultReference())
              .resolve();
      Config secured = SharedSecretTls.selectIfGiven(tool, System.getenv());
      OpenRemoting.check(secured, System.getenv()); // Pekko would hide the message in a cause
      return secured;
    } catch (IllegalStateException unusable) {
      throw new IllegalArgumentException(unusable.getMessage(), unusable);
    } catch (ConfigException wrong) {
      throw new IllegalArgumentException(
          (file == null ? "the application's configuration" : file)
              + ": "
              + wrong.getMessage()
              + (wrong instanceof ConfigException.UnresolvedSubstitution
                  ? ". Set that variable, or name another configuration with --config FILE"
                  : ""),
          wrong);
    }
  }

  private static Config read(@Nullable Path file) {
    return file == null
        ? ConfigFactory.defaultOverrides().withFallback(ConfigFactory.defaultApplication())
        : ConfigurationFile.read(file).withFallback(ConfigFactory.defaultOverrides());
  }

  private static Config connection(Config application, InetAddress here) {
    long frame = Math.max(FRAME_BYTES, application.withOnlyPath(FRAME).resolve().getBytes(FRAME));
    Config plain =
        application
            .withOnlyPath(TRANSPORT)
            .withFallback(ConfigFactory.parseMap(Map.of(FRAME, frame)))
            .resolve();
    if (!plain.getString(TRANSPORT).equalsIgnoreCase("tls-tcp")) {
      return plain;
    }
    Config secured = plain.withFallback(application.withOnlyPath(SSL).resolve());
    // With host name verification, members must connect back to the host name in the tool's
    // certificate. So use the application's host name if it resolves to this machine.
    Config host = application.withOnlyPath(HOST);
    return host.isResolved() && isNameOf(host.getString(HOST), here)
        ? secured.withFallback(host)
        : secured;
  }

  private static boolean isNameOf(String host, InetAddress here) {
    boolean isPlaceholder = host.isEmpty() || host.startsWith("<");
    try {
      return !isPlaceholder && InetAddress.getByName(host).equals(here);
    } catch (UnknownHostException elsewhere) {
      return false;
    }
  }

  private static String literal(InetAddress address) {
    String text = address.getHostAddress().replaceFirst("%.*", "");
    return text.contains(":") ? '[' + text + ']' : text;
  }
}
