package io.pekkoraft.transport;

import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.layout.Pieces;
import io.pekkoraft.layout.PiecesSerializer;
import io.pekkoraft.transport.Transport.SenderResolver;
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
 * Converts actor messages to frames and delivers received ones, using the same serializers as
 * Artery. Thread-safe.
 */
final class MessageFrames {
  private static final Logger LOG = LoggerFactory.getLogger(MessageFrames.class);
  private static final String WRONG_TYPE = "the actor does not accept this message type";
  private static final int MAX_WARNINGS = 100;

  private final Serialization serialization;
  private final Map<String, Receiver<?>> receivers = new ConcurrentHashMap<>();

  /**
   * The (sending process, receiving actor) pairs for which {@link #checkSender} has already logged
   * a warning. The set is bounded, so that these warnings cannot flood the log output.
   */
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  /**
   * @param serializer the only serializer id that senders may use for this actor
   */
  private record Receiver<M>(
      ActorRef<? super M> actor, int serializer, Class<M> messages, SenderResolver<M> senders) {}

  private final Drops drops;

  MessageFrames(ActorSystem<?> system, Drops drops) {
    this.drops = drops;
    serialization = SerializationExtension.get(system);
  }

  /** Registers the receiver of remote messages for an actor name. */
  <M> void receive(
      String actor, ActorRef<? super M> receiver, Class<M> messages, SenderResolver<M> senders) {
    try {
      int serializer = serialization.serializerFor(messages).identifier();
      receivers.put(actor, new Receiver<>(receiver, serializer, messages, senders));
    } catch (Exception e) {
      // Pekko throws a checked exception that its methods do not declare.
      throw new IllegalStateException(messages.getName() + " cannot be serialized", e);
    }
  }

  /** Returns a frame's header, which names the actor, the serializer and the manifest. */
  byte[] head(String actor, Object message) {
    Serializer serializer = serialization.findSerializerFor(message);
    return Frames.head(
        actor, serializer.identifier(), Serializers.manifestFor(serializer, message));
  }

  /** Returns the serialized message. */
  Pieces body(Object message) {
    Serializer serializer = serialization.findSerializerFor(message);
    return serializer instanceof PiecesSerializer ours
        ? ours.toPieces(message)
        : Pieces.of(serializer.toBinary(message));
  }

  /**
   * Delivers a message if its actor exists and it comes from the expected process.
   *
   * @param process the sender's Artery address
   * @throws MalformedBytesException if the message cannot be decoded
   */
  void deliver(String process, ByteBuffer frame) {
    try {
      frame.get();
      String actor = readWord(frame);
      Receiver<?> receiver = receivers.get(actor);
      int serializer = Integer.reverseBytes(frame.getInt());
      String manifest = readWord(frame);
      if (receiver == null) {
        return; // drop it, as Artery does if the actor has not been started
      }
      if (receiver.serializer() != serializer) {
        throw new MalformedBytesException(WRONG_TYPE);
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

  private <M> void deliver(String process, String actor, Receiver<M> receiver, Object decoded) {
    if (!receiver.messages().isInstance(decoded)) {
      throw new MalformedBytesException(WRONG_TYPE);
    }
    M message = receiver.messages().cast(decoded);
    if (checkSender(process, actor, receiver.senders(), message)) {
      receiver.actor().tell(message);
    }
  }

  /**
   * Each message names its sender. Returns whether the message really came from that sender's
   * process, and logs a warning if it did not.
   *
   * @param actor the name of the receiving actor
   */
  <M> boolean checkSender(String process, String actor, SenderResolver<M> senders, M message) {
    String expected = senders.of(message);
    if (process.equals(expected)) {
      return true;
    }
    drops.add(Transport.Drop.OTHER_PROCESS);
    senders.onWrongProcess(process, message);
    if (warned.size() < MAX_WARNINGS && warned.add(process + ' ' + actor)) {
      LOG.warn(
          "dropping messages from {} to {} because their declared sender {}",
          process,
          actor,
          expected == null ? "has no known address" : "is at " + expected);
    }
    return false;
  }

  private static String readWord(ByteBuffer frame) {
    byte[] bytes = new byte[frame.get() & 0xFF];
    frame.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
