package io.pekkoraft.persistence.wal;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.jspecify.annotations.Nullable;
import scala.concurrent.Promise;
import scala.jdk.javaapi.CollectionConverters;

/** Delivers the outcome of a write request. It is called once, and may be called on any thread. */
public interface WriteReply {

  /**
   * Reports that all writes except the rejected ones are durable.
   *
   * @param rejections one element per atomic write, or an empty list if no write was rejected
   */
  void written(List<Optional<Exception>> rejections);

  /** Reports a failure. The events may or may not have been written. */
  void failed(Throwable cause);

  /** Returns a reply that completes the promise, after which Pekko answers the actor. */
  static WriteReply to(Promise<Iterable<Optional<Exception>>> promise) {
    return new WriteReply() {
      @Override
      public void written(List<Optional<Exception>> rejections) {
        promise.success(rejections);
      }

      @Override
      public void failed(Throwable cause) {
        promise.failure(cause);
      }
    };
  }

  /**
   * Replies to the persistent actor directly. It sends the same messages as Pekko's {@code
   * AsyncWriteJournal}, in the same order: first the result of the request, then the result of each
   * event.
   */
  record Direct(JournalProtocol.WriteMessages request, ActorRef journal) implements WriteReply {

    @Override
    public void written(List<Optional<Exception>> rejections) {
      Iterator<Optional<Exception>> each = rejections.iterator();
      ended(() -> each.hasNext() ? each.next().orElse(null) : null);
    }

    /** Rejects all events of the request. */
    public void rejected(Throwable cause) {
      ended(() -> cause);
    }

    /**
     * @param rejections called once per atomic write; returns null if the write succeeded
     */
    private void ended(Supplier<@Nullable Throwable> rejections) {
      request.persistentActor().tell(JournalProtocol.WriteMessagesSuccessful$.MODULE$, journal);
      for (PersistentEnvelope message : CollectionConverters.asJava(request.messages())) {
        if (message instanceof AtomicWrite write) {
          Throwable rejection = rejections.get();
          tell(
              write,
              event ->
                  rejection == null
                      ? new JournalProtocol.WriteMessageSuccess(event, request.actorInstanceId())
                      : new JournalProtocol.WriteMessageRejected(
                          event, rejection, request.actorInstanceId()));
        } else {
          tellBack(message);
        }
      }
    }

    @Override
    public void failed(Throwable cause) {
      List<PersistentEnvelope> messages = CollectionConverters.asJava(request.messages());
      int writes = (int) messages.stream().filter(AtomicWrite.class::isInstance).count();
      request
          .persistentActor()
          .tell(new JournalProtocol.WriteMessagesFailed(cause, writes), journal);
      for (PersistentEnvelope message : messages) {
        if (message instanceof AtomicWrite write) {
          tell(
              write,
              event ->
                  new JournalProtocol.WriteMessageFailure(event, cause, request.actorInstanceId()));
        } else {
          tellBack(message);
        }
      }
    }

    private void tell(AtomicWrite write, Function<PersistentRepr, Object> answer) {
      for (PersistentRepr event : CollectionConverters.asJava(write.payload())) {
        request.persistentActor().tell(answer.apply(event), event.sender());
      }
    }

    /**
     * Sends the message of a {@code defer} call back to the actor. Such a message is not stored.
     */
    private void tellBack(PersistentEnvelope deferred) {
      request
          .persistentActor()
          .tell(
              new JournalProtocol.LoopMessageSuccess(deferred.payload(), request.actorInstanceId()),
              deferred.sender());
    }
  }
}
