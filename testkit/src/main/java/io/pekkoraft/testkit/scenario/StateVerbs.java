package io.pekkoraft.testkit.scenario;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedInternals;
import io.pekkoraft.replicated.ReplicatedRef;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Parses the scenario steps that send requests to an application's replicated state. As in a Java
 * test, the requests go through a {@link ReplicatedRef}, so they wait for a leader and are retried.
 */
final class StateVerbs {
  private final Replicated<?> definition;
  private final ScenarioNames names;
  private final MemberArguments members;
  private final ClientVerbs clients;

  StateVerbs(
      Replicated<?> definition, ScenarioNames names, MemberArguments members, ClientVerbs clients) {
    this.definition = ReplicatedInternals.declared(definition);
    this.names = names;
    this.members = members;
    this.clients = clients;
  }

  @Nullable Step read(Words words) {
    if (words.skip("read")) {
      return query(words);
    }
    boolean waits = words.skip("commit");
    return waits || words.skip("propose") ? command(words, waits) : null;
  }

  private Step command(Words words, boolean waits) {
    String name =
        words.peekSecond().equals("=") ? names.declare(words, ScenarioNames.Kind.REQUEST) : "";
    words.skip("=");
    if (words.nextIs("at")) {
      throw words.error("a command of '" + definition.name() + "', as in: commit x = Name(1) at a");
    }
    Object command =
        RequestObjects.of(Literal.read(words), ReplicatedInternals.commandTypes(definition));
    words.expect("at");
    Function<Run, String> member = members.one(words);
    long times = ClientVerbs.times(words);
    Function<Run, ReplicatedRef<?>> handle = handle(member, words);
    return run -> {
      ReplicatedRef<?> ref = handle.apply(run);
      for (long i = 0; i < times; i++) {
        Supplier<@Nullable Object> outcome =
            track(run, name, ReplicatedInternals.valueRef(ref).ask(command));
        if (waits) {
          ClientVerbs.awaitCommitted(run, outcome, ref.timeout().multipliedBy(2));
        }
      }
    };
  }

  private Step query(Words words) {
    String name = names.declare(words, ScenarioNames.Kind.REQUEST);
    Query<?> query =
        words.skip("=")
            ? (Query<?>)
                RequestObjects.of(Literal.read(words), ReplicatedInternals.queryTypes(definition))
            : null;
    words.expect("at");
    Function<Run, String> member = members.one(words);
    Function<Run, ReadConsistency> consistency = clients.consistency(words);
    Function<Run, ReplicatedRef<?>> handle = handle(member, words);
    return run -> {
      ReplicatedRef<?> ref = handle.apply(run);
      ReadConsistency level = consistency.apply(run);
      track(run, name, query == null ? ref.state(level) : ref.read(query, level));
    };
  }

  /**
   * Parses the optional timeout of a request, and returns a function that gives the member's {@link
   * ReplicatedRef} with that timeout.
   */
  private Function<Run, ReplicatedRef<?>> handle(Function<Run, String> member, Words words) {
    Duration timeout = words.skip("within") ? words.duration() : null;
    return run -> {
      ReplicatedRef<?> ref = run.stage.cluster().ref(member.apply(run), definition);
      return timeout == null ? ref : ref.withTimeout(timeout);
    };
  }

  /**
   * Returns a supplier of the request's outcome. If the request has a name, the outcome is also
   * registered under that name.
   */
  private static Supplier<@Nullable Object> track(
      Run run, String name, CompletionStage<?> request) {
    AtomicReference<@Nullable Object> outcome = new AtomicReference<>();
    BiConsumer<@Nullable Object, @Nullable Throwable> end =
        (reply, thrown) -> {
          outcome.set(thrown == null ? ReplyLiterals.of(reply) : outcomeOf(thrown));
          if (!name.isEmpty()) {
            run.trace.tell(StageTrace.Kind.REQUESTS, name, Outcomes.explained(outcome.get()));
          }
        };
    // The outcome is handled in a separate simulation event, because the CompletionStage would
    // swallow an exception thrown by its callback.
    var unused =
        request.whenComplete(
            (reply, thrown) -> run.stage.simulation().schedule(0, () -> end.accept(reply, thrown)));
    if (!name.isEmpty()) {
      run.addRequest(name, outcome::get);
    }
    return outcome::get;
  }

  private static Outcome outcomeOf(Throwable thrown) {
    if (thrown.getCause() instanceof RaftRequestException failure) {
      return failure.outcome();
    }
    throw new IllegalStateException("a request failed with " + thrown, thrown);
  }
}
