package io.pekkoraft.journal.projection;

import static scala.jdk.javaapi.FutureConverters.asJava;
import static scala.jdk.javaapi.FutureConverters.asScala;

import io.pekkoraft.journal.protocol.Stamps;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.projection.BySlicesSourceProvider;
import org.apache.pekko.projection.javadsl.ActorHandler;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.projection.scaladsl.MergeableOffsetSourceProvider;
import org.apache.pekko.projection.scaladsl.VerifiableSourceProvider;
import org.apache.pekko.stream.javadsl.Source;
import scala.jdk.javaapi.OptionConverters;

/** Presents the source providers and handlers of the Scala API as those of the Java API. */
public final class ScalaAdapters {
  private ScalaAdapters() {}

  public static <O, E> SourceProvider<O, E> source(
      org.apache.pekko.projection.scaladsl.SourceProvider<O, E> provider) {
    Objects.requireNonNull(provider, "source");
    if (provider instanceof VerifiableSourceProvider
        || provider instanceof MergeableOffsetSourceProvider) {
      throw ProjectionPlan.unsupported(provider);
    }
    return new Adapted<>(provider);
  }

  /** Returns the application's own provider, without any adapter around it. */
  static Object original(SourceProvider<?, ?> source) {
    return source instanceof Adapted<?, ?> adapted ? adapted.provider : source;
  }

  private static final class Adapted<O, E> extends SourceProvider<O, E>
      implements BySlicesSourceProvider {
    private final org.apache.pekko.projection.scaladsl.SourceProvider<O, E> provider;

    Adapted(org.apache.pekko.projection.scaladsl.SourceProvider<O, E> provider) {
      this.provider = provider;
    }

    @Override
    public int minSlice() {
      return provider instanceof BySlicesSourceProvider range ? range.minSlice() : 0;
    }

    @Override
    public int maxSlice() {
      return provider instanceof BySlicesSourceProvider range
          ? range.maxSlice()
          : Stamps.SLICES - 1;
    }

    @Override
    public CompletionStage<Source<E, NotUsed>> source(
        Supplier<CompletionStage<Optional<O>>> offset) {
      return asJava(
              provider.source(() -> asScala(offset.get().thenApply(OptionConverters::toScala))))
          .thenApplyAsync(Source::fromGraph, Runnable::run);
    }

    @Override
    public O extractOffset(E envelope) {
      return provider.extractOffset(envelope);
    }

    @Override
    public long extractCreationTime(E envelope) {
      return provider.extractCreationTime(envelope);
    }
  }

  public static <E> Handler<E> handler(org.apache.pekko.projection.scaladsl.Handler<E> handler) {
    if (handler instanceof org.apache.pekko.projection.scaladsl.ActorHandler<E, ?> withActor) {
      return actorHandler(withActor);
    }
    return new Handler<>() {
      @Override
      public CompletionStage<Done> start() {
        return asJava(handler.start());
      }

      @Override
      public CompletionStage<Done> process(E envelope) {
        return asJava(handler.process(envelope));
      }

      @Override
      public CompletionStage<Done> stop() {
        return asJava(handler.stop());
      }
    };
  }

  private static <E, T> Handler<E> actorHandler(
      org.apache.pekko.projection.scaladsl.ActorHandler<E, T> handler) {
    return new ActorHandler<E, T>(handler.behavior()) {
      @Override
      public CompletionStage<Done> start() {
        return asJava(handler.start());
      }

      @Override
      public CompletionStage<Done> process(ActorRef<T> actor, E envelope) {
        return asJava(handler.process(actor, envelope));
      }

      @Override
      public CompletionStage<Done> stop() {
        return asJava(handler.stop());
      }
    };
  }
}
