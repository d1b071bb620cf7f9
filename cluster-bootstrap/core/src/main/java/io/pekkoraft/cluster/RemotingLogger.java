package io.pekkoraft.cluster;

import io.pekkoraft.cluster.remote.RemoteAdmin;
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
 * Pekko's logger for SLF4J, for systems that host members. Warnings of remoting that ask for
 * nothing there become information. That a member looks for this system at another address is said
 * once, where Pekko says it four times a second, as is that a certificate is not trusted; and who
 * looks for this system without its name is told it. A message without a serializer is named with
 * what to do about it. Made by Pekko, from {@code pekko.loggers}.
 */
@InternalApi
public final class RemotingLogger extends Slf4jLogger {
  private static final Logger LOG = logger();

  /** A member that is not there yet, or not any more, is the group's matter. */
  private static final Pattern NORMAL =
      Pattern.compile(
          "Pekko Cluster not in use"
              + "|\\[outbound connection to \\["
              + "|Outbound [a-z ]+ to \\[[^]]*] failed(\\. Restarting it| after shutdown)"
              + "|Quarantine of \\[[^]]*] ignored because unknown UID");

  private static final Pattern WRONG_ADDRESS =
      Pattern.compile(
          "Dropping Handshake Request from \\[(?<from>[^#\\]]+)[^]]*] addressed to unknown local"
              + " address \\[(?<to>[^]]+)]\\. Local address is \\[(?<here>[^]]+)]");

  private static final Pattern NO_TRUST =
      Pattern.compile(
          "\\[outbound connection to \\[(?<to>[^]]+)].* cause: SSLHandshakeException: (?<why>.*)",
          Pattern.DOTALL);

  private static final String NO_SERIALIZER =
      " It is lost: what is sent to another process, as to a singleton there or in answer, needs a"
          + " serializer. Have its class implement an interface that"
          + " pekko.actor.serialization-bindings binds to one, such as jackson-cbor"
          + " (docs/singleton.md).";

  /** More than a group has members; other processes that connect cannot fill the memory. */
  private static final int MAX_TOLD = 100;

  private final Set<String> told = new HashSet<>();

  /**
   * SLF4J warns of what is logged while it is set up, which the system's first actor may be doing
   * now, under this lock. An application that has no logger of its own would see it.
   */
  @SuppressWarnings("LockOnNonEnclosingClassLiteral") // it is SLF4J's own lock that is meant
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
        Object left =
            event instanceof Logging.Warning warning
                ? leftOf(warning)
                : event instanceof Logging.Error error ? withRemedy(error) : event;
        return left == null ? BoxedUnit.UNIT : slf4j.apply(left);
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

  /** What Pekko's own logger is to say of it; null if nothing. */
  private Logging.@Nullable LogEvent leftOf(Logging.Warning warning) {
    String message = String.valueOf(warning.message());
    Matcher noTrust = NO_TRUST.matcher(message);
    if (noTrust.matches() && told.size() < MAX_TOLD && told.add(noTrust.group("to"))) {
      LOG.warn(
          "no TLS connection to {}: {}. Each process has to trust the authority that has signed the"
              + " other's certificate, which must not have expired (docs/operations/secure.md).",
          noTrust.group("to"),
          noTrust.group("why"));
    }
    if (NORMAL.matcher(message).lookingAt()) {
      return new Logging.Info(warning.logSource(), warning.logClass(), message);
    }
    Matcher wrong = WRONG_ADDRESS.matcher(message);
    if (!wrong.lookingAt()) {
      return warning;
    }
    if (wrong.group("from").startsWith("pekko://" + RemoteAdmin.SEEKER + '@')) {
      RemoteAdmin.present(Adapter.toTyped(context().system()), wrong.group("from"));
      return null;
    }
    if (told.size() < MAX_TOLD && told.add(wrong.group("from") + wrong.group("to"))) {
      LOG.warn(
          "{} cannot reach this actor system: it looks for {}, and this is {}. The actor systems of"
              + " all members have one name, and pekko-raft.node.members has the host and port of"
              + " each one's pekko.remote.artery.canonical.",
          wrong.group("from"),
          wrong.group("to"),
          wrong.group("here"));
    }
    return null;
  }
}
