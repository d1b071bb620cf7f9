package io.pekkoraft.cluster;

import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.transport.tls.SharedSecretTls;
import java.io.NotSerializableException;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.event.Logging;
import org.apache.pekko.event.slf4j.Slf4jLogger;
import org.apache.pekko.japi.JavaPartialFunction;
import org.apache.pekko.serialization.DisabledJavaSerializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.PartialFunction;
import scala.runtime.BoxedUnit;

/**
 * Pekko's SLF4J logger, adapted for actor systems that host members. Pekko creates it from {@code
 * pekko.loggers}.
 *
 * <ul>
 *   <li>Remoting warnings that need no action are logged at INFO level, and at DEBUG when they
 *       repeat. The advice to use Pekko Cluster is logged at DEBUG.
 *   <li>A handshake for a wrong address, or an untrusted certificate, causes only one warning for
 *       each peer.
 *   <li>If a tool connects without knowing the name of this actor system, the logger sends it that
 *       name.
 *   <li>An error about a missing serializer gets advice on how to fix it.
 * </ul>
 */
@InternalApi
public final class RemotingLogger extends Slf4jLogger {
  private static final Logger LOG = logger();

  /** Warnings that need no action. The group itself deals with unreachable members. */
  private static final Pattern NORMAL =
      Pattern.compile(
          "\\[outbound connection to \\["
              + "|Outbound [a-z ]+ to \\[[^]]*] failed(\\. Restarting it| after shutdown)"
              + "|Quarantine of \\[[^]]*] ignored because unknown UID");

  private static final String NO_CLUSTER = "Pekko Cluster not in use";

  private static final Pattern WRONG_ADDRESS =
      Pattern.compile(
          "Dropping Handshake Request from \\[(?<from>[^#\\]]+)[^]]*] addressed to unknown local"
              + " address \\[(?<to>[^]]+)]\\. Local address is \\[(?<here>[^]]+)]");

  private static final Pattern NO_TRUST =
      Pattern.compile(
          "\\[outbound connection to \\[(?<to>[^]]+)].* cause: SSLHandshakeException: (?<why>.*)",
          Pattern.DOTALL);

  private static final String NO_SERIALIZER =
      " It is lost: every message or reply to another process needs a serializer. Have its class"
          + " implement an interface that pekko.actor.serialization-bindings binds to a serializer,"
          + " such as jackson-cbor"
          + " (docs/singleton.md).";

  /**
   * The maximum number of peers that the logger warns about and remembers. It is well above the
   * size of a group.
   */
  private static final int MAX_REPORTED = 100;

  private final Set<String> reported = new HashSet<>();

  /** The harmless warnings so far. Remoting repeats them for as long as a member is down. */
  private final Set<String> harmless = new HashSet<>();

  /**
   * Gets the logger under SLF4J's initialization lock. Another actor may be initializing SLF4J
   * right now, and SLF4J prints a warning if a logger is used during that time.
   */
  @SuppressWarnings("LockOnNonEnclosingClassLiteral") // deliberately takes SLF4J's lock
  private static Logger logger() {
    synchronized (LoggerFactory.class) {
      return LoggerFactory.getLogger(RemotingLogger.class);
    }
  }

  @Override
  public PartialFunction<Object, BoxedUnit> receive() {
    PartialFunction<Object, BoxedUnit> slf4j = super.receive();
    return new JavaPartialFunction<>() {
      @Override
      public BoxedUnit apply(Object event, boolean isCheck) {
        Object filtered =
            event instanceof Logging.Warning warning
                ? filter(warning)
                : event instanceof Logging.Error error ? withRemedy(error) : event;
        return filtered == null ? BoxedUnit.UNIT : slf4j.apply(filtered);
      }
    };
  }

  private static Logging.LogEvent withRemedy(Logging.Error error) {
    boolean hasNoSerializer =
        error.cause() instanceof NotSerializableException
            || error.cause() instanceof DisabledJavaSerializer.JavaSerializationException;
    String message = String.valueOf(error.message());
    return hasNoSerializer && message.startsWith("Failed to serialize message [")
        ? new Logging.Error(
            error.cause(), error.logSource(), error.logClass(), message + NO_SERIALIZER)
        : error;
  }

  /** Returns the event to pass on to Pekko's logger, or null to drop the warning. */
  private Logging.@Nullable LogEvent filter(Logging.Warning warning) {
    String message = String.valueOf(warning.message());
    Matcher noTrust = NO_TRUST.matcher(message);
    if (noTrust.matches()
        && !SharedSecretTls.isSelected(context().system().settings().config())
        && reported.size() < MAX_REPORTED
        && reported.add(noTrust.group("to"))) {
      LOG.warn(
          "no TLS connection to {}: {}. Each process has to trust the authority that has signed the"
              + " other's certificate, which must not have expired (docs/operations/secure.md).",
          noTrust.group("to"),
          noTrust.group("why"));
    }
    if (message.startsWith(NO_CLUSTER) || NORMAL.matcher(message).lookingAt()) {
      if (harmless.size() >= MAX_REPORTED) {
        harmless.clear();
      }
      return !message.startsWith(NO_CLUSTER) && harmless.add(message)
          ? new Logging.Info(warning.logSource(), warning.logClass(), message)
          : new Logging.Debug(warning.logSource(), warning.logClass(), message);
    }
    Matcher wrong = WRONG_ADDRESS.matcher(message);
    if (!wrong.lookingAt()) {
      return warning;
    }
    if (wrong.group("from").contains("://" + RemoteAdmin.SEEKER + '@')) {
      RemoteAdmin.present(Adapter.toTyped(context().system()), wrong.group("from"));
      return null;
    }
    if (reported.size() < MAX_REPORTED && reported.add(wrong.group("from") + wrong.group("to"))) {
      LOG.warn(
          "{} cannot reach this actor system: it looks for {}, and this is {}. The actor systems of"
              + " all members must have the same name, and pekko-raft.node.members must list the"
              + " host and port from each member's pekko.remote.artery.canonical.",
          wrong.group("from"),
          wrong.group("to"),
          wrong.group("here"));
    }
    return null;
  }
}
