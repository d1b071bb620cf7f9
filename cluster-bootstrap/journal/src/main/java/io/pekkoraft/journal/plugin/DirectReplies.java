package io.pekkoraft.journal.plugin;

import com.typesafe.config.Config;
import io.pekkoraft.mailbox.PausableQueue;
import io.pekkoraft.persistence.wal.WriteReply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.dispatch.Dispatcher;
import org.apache.pekko.dispatch.MessageDispatcher;
import org.apache.pekko.dispatch.NodeMessageQueue;
import org.apache.pekko.dispatch.PinnedDispatcher;
import org.apache.pekko.dispatch.UnboundedDequeBasedMailbox;
import org.apache.pekko.dispatch.UnboundedMailbox;
import org.apache.pekko.persistence.JournalProtocol.WriteMessages;

/**
 * Replies to an entity's write on the thread that learns the result, which is usually a member's
 * thread. A reply through Pekko's journal actor would be slower, because it would first have to
 * wake that actor's thread.
 *
 * <p>Sending a reply runs code of the entity's mailbox and dispatcher. If that code could block, or
 * could come from the application, Pekko's journal actor has to reply instead. The same holds if
 * the application has turned on the circuit breaker or {@code write-response-global-order}.
 *
 * <p>One request gets several replies. A classic persistent actor matches replies to events by
 * their order, and sends its next request as soon as the first reply arrives. All replies to a
 * request are therefore sent under one lock, so that the replies to the next request cannot
 * overtake them.
 */
final class DirectReplies {
  /**
   * The default of {@code circuit-breaker.max-failures}. It is so high that the breaker never
   * opens.
   */
  private static final int UNLIMITED_FAILURES = 1_000_000_000;

  private static final Set<Class<?>> PLAIN_QUEUES =
      Set.of(
          NodeMessageQueue.class,
          UnboundedMailbox.MessageQueue.class,
          UnboundedDequeBasedMailbox.MessageQueue.class);

  private final ActorRef journal;
  private final boolean isEnabled;
  private final Map<String, Boolean> isPlainById = new HashMap<>();

  /**
   * @param config the plug-in's section of the configuration
   */
  DirectReplies(ActorRef journal, Config config) {
    this.journal = journal;
    this.isEnabled =
        !config.getBoolean("write-response-global-order")
            && config.getDuration("circuit-breaker.call-timeout").isZero()
            && config.getInt("circuit-breaker.max-failures") >= UNLIMITED_FAILURES;
  }

  /** Returns whether this class may reply to the entity. Only the plug-in's actor calls this. */
  boolean mayReplyTo(ActorRef entity) {
    return isEnabled
        && entity instanceof ActorRefWithCell local
        && local.underlying() instanceof ActorCell cell
        && PLAIN_QUEUES.contains(PausableQueue.unwrapped(cell.mailbox().messageQueue()).getClass())
        && isPlainById.computeIfAbsent(cell.dispatcher().id(), id -> isPlain(cell.dispatcher()));
  }

  /** Returns whether the dispatcher does nothing but queue a task for its own threads. */
  private static boolean isPlain(MessageDispatcher dispatcher) {
    if (dispatcher.getClass().getName().startsWith("io.pekkoraft.testkit.")) {
      return true; // a simulation has to take the same path as production
    }
    if (dispatcher.getClass() != Dispatcher.class) {
      return dispatcher.getClass() == PinnedDispatcher.class;
    }
    Config config = dispatcher.configurator().config();
    String executor = config.getString("executor");
    if (executor.equals("default-executor")
        && dispatcher.configurator().prerequisites().defaultExecutionContext().isEmpty()) {
      executor = config.getString("default-executor.fallback");
    }
    return switch (executor) {
      case "fork-join-executor", "virtual-thread-executor" -> true;
      // A pool whose queue is full runs the task on the caller's thread.
      case "thread-pool-executor" -> config.getInt("thread-pool-executor.task-queue-size") <= 0;
      default -> executor.startsWith("io.pekkoraft.testkit.");
    };
  }

  /** See {@link WriteReply#written}. */
  synchronized void written(WriteMessages request, List<Optional<Exception>> rejections) {
    new WriteReply.Direct(request, journal).written(rejections);
  }

  synchronized void rejected(WriteMessages request, Throwable cause) {
    new WriteReply.Direct(request, journal).rejected(cause);
  }

  synchronized void failed(WriteMessages request, Throwable cause) {
    new WriteReply.Direct(request, journal).failed(cause);
  }
}
