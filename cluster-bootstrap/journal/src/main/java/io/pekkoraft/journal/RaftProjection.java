package io.pekkoraft.journal;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.projection.OffsetRecord;
import io.pekkoraft.journal.projection.ProjectionActor;
import io.pekkoraft.journal.projection.ProjectionPlan;
import io.pekkoraft.journal.projection.ProjectionPlan.Backoff;
import io.pekkoraft.journal.projection.ProjectionPlan.Saving;
import io.pekkoraft.journal.projection.ScalaAdapters;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.SourceProvider;
import scala.Function0;

/**
 * A projection that keeps its offset in the replicated journal, for read models that have no
 * database to keep it in. It takes the source providers and handlers of Pekko Projections, so it
 * needs the dependency {@code pekko-projection-core}.
 *
 * <pre>{@code
 * RaftProjection<Offset, EventEnvelope<String>> mails =
 *     RaftProjection.atLeastOnce(
 *         ProjectionId.of("mails", "orders"),
 *         EventSourcedProvider.eventsByTag(system, RaftReadJournal.IDENTIFIER, "orders"),
 *         MailHandler::new);
 * context.spawn(mails.behavior(), "mails");
 * }</pre>
 *
 * <p>This class does not implement {@code Projection}, which would need Pekko's internal API.
 * Instances are immutable: each {@code with} method returns a copy.
 *
 * @param <O> the type of the offsets, for which the actor system must have a serializer
 * @param <E> the type of the envelopes
 */
@StableApi
public final class RaftProjection<O, E> {
  private final ProjectionPlan<O, E> plan;

  private RaftProjection(ProjectionPlan<O, E> plan) {
    this.plan = plan;
  }

  /**
   * Creates a projection that handles one envelope at a time, and stores the offset afterwards.
   * After a failure or a crash, the handler again receives all envelopes that follow the stored
   * offset.
   *
   * @param id the name under which the offset is stored
   * @param handler creates a handler at each start and restart
   * @throws IllegalArgumentException if the source has mergeable or verifiable offsets, like the
   *     Kafka source
   */
  public static <O, E> RaftProjection<O, E> atLeastOnce(
      ProjectionId id, SourceProvider<O, E> source, Supplier<? extends Handler<E>> handler) {
    return new RaftProjection<>(ProjectionPlan.of(id, source, handler));
  }

  /** Creates an at-least-once projection from a source provider and a handler of the Scala API. */
  public static <O, E> RaftProjection<O, E> atLeastOnce(
      ProjectionId id,
      org.apache.pekko.projection.scaladsl.SourceProvider<O, E> source,
      Function0<? extends org.apache.pekko.projection.scaladsl.Handler<E>> handler) {
    Objects.requireNonNull(handler, "handler");
    Supplier<Handler<E>> adapted = () -> ScalaAdapters.handler(handler.apply());
    return atLeastOnce(id, ScalaAdapters.source(source), adapted);
  }

  /**
   * Returns a copy that stores the offset after this many envelopes or this time, whichever comes
   * first. The default is in {@code pekko.projection.at-least-once}.
   *
   * @throws IllegalArgumentException unless both are positive
   */
  public RaftProjection<O, E> withSaveOffset(int afterEnvelopes, Duration afterDuration) {
    return new RaftProjection<>(plan.with(new Saving(afterEnvelopes, afterDuration)));
  }

  /**
   * Returns a copy that uses the given delays before it restarts after a failure. The delay doubles
   * with each failure, until the projection stores an offset again. The default is in {@code
   * pekko.projection.restart-backoff}.
   *
   * @param randomFactor the random variation of the delays. For example, 0.2 makes each delay up to
   *     20% longer
   * @throws IllegalArgumentException unless {@code 0 < min <= max} and the factor is from 0 to 1
   */
  public RaftProjection<O, E> withRestartBackoff(Duration min, Duration max, double randomFactor) {
    return new RaftProjection<>(plan.with(new Backoff(min, max, randomFactor)));
  }

  /**
   * Returns the behaviour that runs the projection. When it receives {@code
   * ProjectionBehavior.stopMessage()}, it finishes the current envelope, stores the offset and
   * stops.
   */
  public Behavior<ProjectionBehavior.Command> behavior() {
    return ProjectionActor.create(plan);
  }

  /** Reads the stored offset, which is empty until the projection has stored one. */
  public CompletionStage<Optional<O>> storedOffset(ActorSystem<?> system) {
    return new OffsetRecord<O>(system, plan).load();
  }

  /**
   * Stores an offset. At its next start, the projection continues after that offset. Stop the
   * projection first: a running one notices the change only when it next tries to store its own
   * offset.
   */
  public CompletionStage<Done> updateOffset(ActorSystem<?> system, O offset) {
    Objects.requireNonNull(offset, "offset");
    OffsetRecord<O> record = new OffsetRecord<>(system, plan);
    return record.load().thenCompose(old -> record.save(offset));
  }

  /** Like {@link #updateOffset}, but the projection starts again with the first envelope. */
  public CompletionStage<Done> clearOffset(ActorSystem<?> system) {
    OffsetRecord<O> record = new OffsetRecord<>(system, plan);
    return record.load().thenCompose(old -> record.clear());
  }
}
