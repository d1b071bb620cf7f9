package io.pekkoraft.journal.plugin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pekkoraft.callback.ApplicationErrors;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.journal.client.JournalRequestException;
import io.pekkoraft.journal.protocol.SerializedValue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.AsyncSerializer;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serialization$;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import scala.Option;
import scala.concurrent.Future;
import scala.util.Failure;
import scala.util.Try;

/**
 * Serializes and deserializes payloads with the serializers that the application has configured. An
 * ordinary serializer runs on the caller's thread, so the returned future is already complete. No
 * thread waits for an {@link AsyncSerializer}.
 *
 * <p>A future fails with whatever the serializer throws, or with a {@link JournalRequestException}
 * if an asynchronous serializer does not finish within the request timeout.
 */
public final class Payloads {
  private final ExtendedActorSystem system;
  private final Serialization serialization;
  private final ClientScheduler scheduler;
  private final Duration timeout;

  public Payloads(ExtendedActorSystem system) {
    this.system = system;
    this.serialization = SerializationExtension.get(system);
    this.scheduler = ClientScheduler.of(Adapter.toTyped(system));
    this.timeout = system.settings().config().getDuration("pekko-raft.request-timeout");
  }

  public CompletableFuture<SerializedValue> serialize(@Nullable Object object) {
    return UserCode.call(
        () -> {
          Serializer serializer = serialization.findSerializerFor(object);
          String manifest = Serializers.manifestFor(serializer, object);
          CompletableFuture<byte[]> bytes =
              serializer instanceof AsyncSerializer async
                  ? limited(async, () -> async.toBinaryAsync(object))
                  : completedFuture(serialization.serialize(object).get());
          return bytes.thenApply(it -> new SerializedValue(serializer.identifier(), manifest, it));
        },
        thrown -> {
          ApplicationErrors.report("a value for the journal cannot be serialized", thrown);
          return CompletableFuture.failedFuture(thrown);
        });
  }

  public CompletableFuture<Object> deserialize(SerializedValue value) {
    return UserCode.call(
        () -> {
          Option<Serializer> known = serialization.serializerByIdentity().get(value.serializerId());
          return known.isDefined() && known.get() instanceof AsyncSerializer async
              ? limited(async, () -> async.fromBinaryAsync(value.bytes(), value.manifest()))
              : completedFuture(
                  serialization
                      .deserialize(value.bytes(), value.serializerId(), value.manifest())
                      .get());
        },
        CompletableFuture::failedFuture);
  }

  public CompletableFuture<@Nullable SerializedValue> serializeOptional(Option<Object> object) {
    return object.isDefined() ? serialize(object.get()).thenApply(it -> it) : completedFuture(null);
  }

  public CompletableFuture<Option<Object>> deserializeOptional(@Nullable SerializedValue value) {
    return value == null
        ? completedFuture(Option.empty())
        : deserialize(value).thenApply(Option::apply);
  }

  private <T> CompletableFuture<T> limited(AsyncSerializer serializer, Supplier<Future<T>> call) {
    CompletableFuture<Try<T>> ended = new CompletableFuture<>();
    Future<T> answer = Serialization$.MODULE$.withTransportInformation(system, call::get);
    answer.onComplete(ended::complete, system.dispatcher());
    scheduler.completeAfter(ended, timeout, () -> new Failure<>(late(serializer)));
    return ended.thenApply(Try::get);
  }

  private JournalRequestException late(AsyncSerializer serializer) {
    return new JournalRequestException(
        JournalRequestException.Reason.UNAVAILABLE,
        false,
        ("The serializer %s did not answer within %d ms. Check what it waits for, or raise"
                + " pekko-raft.request-timeout.")
            .formatted(serializer.getClass().getName(), timeout.toMillis()));
  }
}
