package io.pekkoraft.admin.health;

import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteQuestion;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Collects the condition of every node of an application, that is, whether the node is ready and
 * can run entities. It asks one node first. Each answer lists that node's peers, which are asked
 * next.
 */
public final class ConditionSurvey {
  /**
   * How long to wait for each node's answer. This includes the time to open a connection and to run
   * the node's health check.
   */
  public static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final RemoteAdmin admin;
  private final Duration timeout;
  private final Set<String> asked = new HashSet<>();
  private final Map<String, RemoteAnswer> answers = new TreeMap<>();
  private final Map<String, String> errors = new TreeMap<>();
  private String cluster = "";

  private ConditionSurvey(ActorSystem<?> system, Duration timeout) {
    this.admin = RemoteAdmin.of(system);
    this.timeout = timeout;
  }

  /**
   * Runs a survey that starts at {@code process}. The result has no nodes if that process reports
   * no condition.
   */
  public static CompletionStage<NodesHealth> from(
      ActorSystem<?> system, String process, Duration timeout) {
    ConditionSurvey survey = new ConditionSurvey(system, timeout);
    survey.asked.add(process);
    return survey
        .ask(process)
        .thenApply(done -> new NodesRule(survey.cluster, survey.answers, survey.errors).judge());
  }

  private CompletableFuture<Void> ask(String process) {
    return admin
        .ask(process, new RemoteQuestion.Condition(), timeout)
        .handle(
            (answer, failure) -> failure == null ? add(process, answer) : failed(process, failure))
        .thenCompose(others ->
            CompletableFuture.allOf(
                others.stream().map(this::ask).toArray(CompletableFuture<?>[]::new)))
        .toCompletableFuture();
  }

  /**
   * Records an answer, and returns the processes that it mentions and that have not been asked yet.
   */
  private synchronized List<String> add(String process, RemoteAnswer answer) {
    answers.put(process, answer);
    if (answer instanceof RemoteAnswer.Condition node
        && (cluster.isEmpty() || cluster.equals(node.cluster()))) {
      cluster = node.cluster();
      return node.peers().stream().map(RemoteAnswer.Peer::address).filter(asked::add).toList();
    }
    return List.of();
  }

  private synchronized List<String> failed(String process, Throwable failure) {
    Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
    if (!(cause instanceof TimeoutException)) {
      errors.put(process, cause.toString());
    }
    return List.of();
  }
}
