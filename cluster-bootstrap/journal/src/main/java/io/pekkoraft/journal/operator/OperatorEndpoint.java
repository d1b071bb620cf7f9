package io.pekkoraft.journal.operator;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.journal.admin.JournalAdminException;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.operator.OperatorMessage.Kind;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.Transport;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends admin requests to other processes, and serves the requests that they send. Thread-safe.
 *
 * <p>Messages can be lost or duplicated, and a request that removes erased data from disk can take
 * hours. So the sender resends a request until it is answered. The receiver executes the request
 * once, and answers each duplicate with the result, or with {@code WORKING} while there is no
 * result yet.
 */
public final class OperatorEndpoint implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(OperatorEndpoint.class);
  private static final String NAME = "pekko-raft.journal-admin";
  private static final Duration REPEAT_EVERY = Duration.ofMillis(500);
  private static final int MAX_UNANSWERED = 20;

  /**
   * How long a result is kept to answer duplicates of its request. This is longer than the time for
   * which a sender keeps retrying when it gets no reply.
   */
  private static final Duration KEEP_RESULT = Duration.ofMinutes(1);

  private static final ExtensionId<OperatorEndpoint> ID =
      new ExtensionId<>() {
        @Override
        public OperatorEndpoint createExtension(ActorSystem<?> system) {
          return new OperatorEndpoint(system);
        }
      };

  private record Call(String process, long number) {}

  private record Waiting(
      FieldTree request,
      TimeLimit limit,
      AtomicInteger unanswered,
      CompletableFuture<FieldTree> answer) {}

  private final ActorSystem<?> system;
  private final String own;
  private final ClientScheduler scheduler;
  private final AtomicLong lastNumber;
  private final Map<Call, Waiting> waiting = new ConcurrentHashMap<>();
  private final Map<Call, OperatorMessage> answers = new ConcurrentHashMap<>();
  private volatile @Nullable OperatorRequests requests;

  private OperatorEndpoint(ActorSystem<?> system) {
    this.system = system;
    this.own = system.address().toString();
    this.scheduler = ClientScheduler.of(system);
    this.lastNumber = new AtomicLong(TimeAndChance.of(system).newBootId());
    ActorRef<OperatorMessage> unused =
        Transport.of(system)
            .start(
                Behaviors.receiveMessage(message -> {
                  onMessage(message);
                  return Behaviors.same();
                }),
                NAME,
                Props.empty(),
                OperatorMessage.class,
                OperatorMessage::process);
  }

  public static OperatorEndpoint of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  public synchronized void answerFor(JournalGroup journal) {
    if (requests == null) {
      requests = new OperatorRequests(journal, this);
    }
  }

  /**
   * Sends a request to a process, which may be this one, and returns the answer. The stage fails
   * with a {@link JournalAdminException}.
   */
  public CompletionStage<FieldTree> ask(String process, FieldTree request, Duration timeout) {
    TimeLimit limit = TimeLimit.in(system, timeout);
    return limit
        .bound(process.equals(own) ? carryOut(request, limit) : call(process, request, limit))
        .exceptionallyCompose(failure -> failedFuture(explained(failure, request)));
  }

  private static JournalAdminException explained(Throwable failure, FieldTree request) {
    Throwable cause = Completions.cause(failure);
    if (cause instanceof JournalAdminException known) {
      return known;
    }
    var explained =
        new JournalAdminException(
            describe(cause),
            !(cause instanceof IllegalArgumentException) && OperatorJob.of(request).changesData());
    explained.initCause(cause);
    return explained;
  }

  static String describe(Throwable failure) {
    Throwable cause = Completions.cause(failure);
    // The message of an Error, such as the name of a missing method, says little without its type.
    return cause instanceof Error
        ? cause.toString()
        : Objects.requireNonNullElse(cause.getMessage(), cause.toString());
  }

  /**
   * Completes with true if the process confirms in time that it runs no {@code OperatorEndpoint}.
   */
  CompletionStage<Boolean> isAbsentAt(String process, Duration timeout) {
    return Patterns.ask(
            system.classicSystem().actorSelection(process + "/system/" + NAME),
            new Identify(process),
            timeout)
        .handleAsync(
            (answer, silent) ->
                answer instanceof ActorIdentity identity && identity.getActorRef().isEmpty(),
            system.executionContext());
  }

  /**
   * Executes a request here. If this process does not use the journal, it still answers {@code
   * REPORT}, with an empty report, because a {@link NodeSurvey} asks all connected processes.
   */
  private CompletionStage<FieldTree> carryOut(FieldTree request, TimeLimit limit) {
    OperatorRequests present = requests;
    if (present == null && request.text("job").equals(OperatorJob.REPORT.name())) {
      return completedFuture(FieldTree.EMPTY);
    }
    return present == null
        ? failedFuture(
            new JournalAdminException(own + " does not use the replicated journal.", false))
        : completedFuture(request).thenCompose(it -> present.answer(it, limit));
  }

  private CompletionStage<FieldTree> call(String process, FieldTree request, TimeLimit limit) {
    Call call = new Call(process, lastNumber.incrementAndGet());
    Waiting asked = new Waiting(request, limit, new AtomicInteger(), new CompletableFuture<>());
    waiting.put(call, asked);
    var unused = asked.answer().whenComplete((answer, failure) -> waiting.remove(call));
    repeat(call, asked);
    return asked.answer();
  }

  private void repeat(Call call, Waiting asked) {
    if (asked.unanswered().incrementAndGet() > MAX_UNANSWERED) {
      asked
          .answer()
          .completeExceptionally(
              new TimeoutException(
                  call.process() + " does not answer. It has to run the replicated journal."));
    }
    if (asked.answer().isDone()) {
      return;
    }
    try {
      FieldTree timed = asked.request().with("millis", asked.limit().leftWithMargin().toMillis());
      Transport.of(system).recipient(call.process(), NAME).tell(message(call, Kind.REQUEST, timed));
      scheduler.schedule(REPEAT_EVERY, () -> repeat(call, asked));
    } catch (IllegalArgumentException unfit) {
      asked.answer().completeExceptionally(unfit);
    }
  }

  private void onMessage(OperatorMessage message) {
    Call call = new Call(message.process(), message.number());
    FieldTree content = message.content();
    Waiting asked = waiting.get(call);
    try {
      if (message.kind() == Kind.REQUEST) {
        onRequest(call, content);
      } else if (asked != null) {
        switch (message.kind()) {
          case DONE -> asked.answer().complete(content);
          case FAILED ->
              asked
                  .answer()
                  .completeExceptionally(
                      new JournalAdminException(
                          content.text("message"), content.flag("mayBeDone")));
          default -> asked.unanswered().set(0);
        }
      }
    } catch (ClassCastException malformed) {
      LOG.debug("{} has sent a field of the wrong type", call.process(), malformed);
    }
  }

  private void onRequest(Call call, FieldTree request) {
    Duration timeout = Duration.ofMillis(request.number("millis"));
    OperatorMessage known = answers.putIfAbsent(call, message(call, Kind.WORKING, FieldTree.EMPTY));
    if (known != null) {
      reply(call, known);
      return;
    }
    var unused =
        ask(own, request, timeout)
            .handle((answer, failure) ->
                failure == null
                    ? message(call, Kind.DONE, answer)
                    : failed(call, explained(failure, request)))
            .thenAccept(answer -> {
              answers.put(call, answer);
              reply(call, answer);
              // Paged results are not kept: they are large, and can safely be read again.
              boolean isPage = request.fields().containsKey("limit");
              scheduler.schedule(isPage ? Duration.ZERO : KEEP_RESULT, () -> answers.remove(call));
            });
  }

  private OperatorMessage failed(Call call, JournalAdminException failure) {
    return message(
        call,
        Kind.FAILED,
        FieldTree.EMPTY.with("message", describe(failure)).with("mayBeDone", failure.mayBeDone()));
  }

  private OperatorMessage message(Call call, Kind kind, FieldTree content) {
    return new OperatorMessage(own, call.number(), kind, content);
  }

  private void reply(Call call, OperatorMessage answer) {
    try {
      Transport.of(system).recipient(call.process(), NAME).tell(answer);
    } catch (IllegalArgumentException unfit) {
      LOG.warn("The answer to {} cannot be sent: {}", call.process(), unfit.toString());
    }
  }
}
