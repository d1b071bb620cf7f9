package io.pekkoraft.server.health;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.DistantMember;
import io.pekkoraft.log.Member;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Asks all members of one group at once. Callers that come while a round is under way share it, so
 * that many HTTP clients cause no more traffic between the members than one does.
 */
public final class Surveyor {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final ActorSystem<?> system;
  private @Nullable CompletableFuture<Survey> round;

  public Surveyor(ActorSystem<?> system) {
    this.system = system;
  }

  /**
   * Completes at most a second after the local member has answered.
   *
   * @param local this process's member of the group
   */
  public synchronized CompletionStage<Survey> survey(RaftGroup local) {
    if (round == null || round.isDone()) {
      long start = System.nanoTime();
      round = local.why().thenCompose(own -> askAll(own, since(start))).toCompletableFuture();
    }
    return round.copy();
  }

  private CompletionStage<Survey> askAll(Explanation own, Duration took) {
    List<CompletableFuture<Survey.Answer>> answers =
        own.status().configuration().members().stream()
            .map(
                member ->
                    member.id().equals(own.status().node())
                        ? CompletableFuture.completedFuture(new Survey.Answer(member, own, took))
                        : ask(own.status().group().group(), member))
            .toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> new Survey(own, answers.stream().map(CompletableFuture::join).toList()));
  }

  /** Another member may run at the address by now; its answer does not count for this one. */
  private CompletableFuture<Survey.Answer> ask(String group, Member member) {
    long start = System.nanoTime();
    return DistantMember.at(system, member.address())
        .why(group, TIMEOUT)
        .handle(
            (why, failure) ->
                new Survey.Answer(
                    member,
                    failure == null && why.status().node().equals(member.id()) ? why : null,
                    since(start)))
        .toCompletableFuture();
  }

  private static Duration since(long startNanos) {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }
}
