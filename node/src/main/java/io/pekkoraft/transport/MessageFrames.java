package io.pekkoraft.transport;

import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.layout.Pieces;
import io.pekkoraft.layout.PiecesSerializer;
import io.pekkoraft.transport.Transport.Speaker;
import java.io.NotSerializableException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Messages between actors as frames, by the serializers that Artery uses too. Safe to use from any
 * thread.
 */
final class MessageFrames {
  private static final Logger LOG = LoggerFactory.getLogger(MessageFrames.class);
  private static final String NOT_FOR_IT = "its kind is not for that actor";
  private static final int MAX_TOLD = 100;

  private final Serialization serialization;
  private final Map<String, Receiver<?>> receivers = new ConcurrentHashMap<>();

  /**
   * Of whom it was said, and for which actor, that they speak for others; no more than a log bears.
   */
  private final Set<String> told = ConcurrentHashMap.newKeySet();

  /**
   * @param serializer of what it may hear: the sender names one, and must not choose any other
   */
  private record Receiver<M>(
      ActorRef<? super M> actor, int serializer, Class<M> messages, Speaker<M> speaker) {}

  private final Drops drops;

  MessageFrames(ActorSystem<?> system, Drops drops) {
    this.drops = drops;
    serialization = SerializationExtension.get(system);
  }

  /** From now on this actor hears what others tell the one of this name. */
  <M> void receive(
      String actor, ActorRef<? super M> receiver, Class<M> messages, Speaker<M> speaker) {
    try {
      int serializer = serialization.serializerFor(messages).identifier();
      receivers.put(actor, new Receiver<>(receiver, serializer, messages, speaker));
    } catch (Exception e) {
      // Pekko throws a checked exception that its methods do not declare.
      throw new IllegalStateException(messages.getName() + " cannot be serialized", e);
    }
  }

  /** The first part of a frame: whom the message is for, and how it is to be read. */
  byte[] head(String actor, Object message) {
    Serializer serializer = serialization.findSerializerFor(message);
    return Frames.head(
        actor, serializer.identifier(), Serializers.manifestFor(serializer, message));
  }

  /** The second part. */
  Pieces body(Object message) {
    Serializer serializer = serialization.findSerializerFor(message);
    return serializer instanceof PiecesSerializer ours
        ? ours.toPieces(message)
        : Pieces.of(serializer.toBinary(message));
  }

  /**
   * Hands a message to its actor, if there is one, and if the process may say it.
   *
   * @param process who has sent it
   * @throws MalformedBytesException if it cannot be read
   */
  void deliver(String process, ByteBuffer frame) {
    try {
      frame.get();
      String actor = readWord(frame);
      Receiver<?> receiver = receivers.get(actor);
      int serializer = Integer.reverseBytes(frame.getInt());
      String manifest = readWord(frame);
      if (receiver == null) {
        return; // as Artery's messages to an actor that has not been started
      }
      if (receiver.serializer() != serializer) {
        throw new MalformedBytesException(NOT_FOR_IT);
      }
      deliver(
          process,
          actor,
          receiver,
          serialization.deserializeByteBuffer(frame, serializer, manifest));
    } catch (BufferUnderflowException cut) {
      throw new MalformedBytesException("the message is cut off", cut);
    } catch (NotSerializableException unknown) {
      throw new MalformedBytesException("the message cannot be read", unknown);
    }
  }

  private <M> void deliver(String process, String actor, Receiver<M> receiver, Object heard) {
    if (!receiver.messages().isInstance(heard)) {
      throw new MalformedBytesException(NOT_FOR_IT);
    }
    M message = receiver.messages().cast(heard);
    if (maySay(process, actor, receiver.speaker(), message)) {
      receiver.actor().tell(message);
    }
  }

  /**
   * Whether a process speaks for itself. If not, that is logged.
   *
   * @param actor whom it speaks to
   */
  <M> boolean maySay(String process, String actor, Speaker<M> speaker, M message) {
    String only = speaker.of(message);
    if (process.equals(only)) {
      return true;
    }
    drops.add(Transport.Drop.OTHER_PROCESS);
    speaker.saidBy(process, message);
    if (told.size() < MAX_TOLD && told.add(process + ' ' + actor)) {
      LOG.warn(
          "{} says to {} what {} may say: such messages are dropped",
          process,
          actor,
          only == null ? "no process" : "only the process at " + only);
    }
    return false;
  }

  private static String readWord(ByteBuffer frame) {
    byte[] bytes = new byte[frame.get() & 0xFF];
    frame.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
