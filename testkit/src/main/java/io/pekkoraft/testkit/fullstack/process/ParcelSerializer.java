package io.pekkoraft.testkit.fullstack.process;

import com.typesafe.config.Config;
import io.pekkoraft.transport.OutgoingMessage;
import io.pekkoraft.transport.RemotingCheck;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection$;
import org.apache.pekko.actor.ActorSelectionMessage;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serialization$;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;

/**
 * Serializes the messages that leave an actor system, and deserializes those that enter it. It uses
 * the system's real serializers.
 */
public final class ParcelSerializer {
  private static final String JOURNAL_GROUP = "pekko-raft.journal.group";

  private final ExtendedActorSystem system;
  private final SimulatedRefProvider provider;
  private final @Nullable String journal;
  private @Nullable Serialization serialization;

  /** The system actors by path, because parsing a path for each message is slow. */
  private final Map<String, ActorRef> systemActors = new HashMap<>();

  ParcelSerializer(ExtendedActorSystem system, SimulatedRefProvider provider) {
    this.system = system;
    this.provider = provider;
    Config config = system.settings().config();
    this.journal = config.hasPath(JOURNAL_GROUP) ? config.getString(JOURNAL_GROUP) : null;
  }

  /** Returns whether a group is the replicated journal or one of its partitions. */
  public boolean isJournal(String group) {
    return journal != null
        && group.startsWith(journal)
        && (group.length() == journal.length() || group.charAt(journal.length()) == '-');
  }

  public ExtendedActorSystem system() {
    return system;
  }

  private Serialization serialization() {
    Serialization known = serialization;
    if (known == null) {
      known = SerializationExtension.get(system);
      serialization = known;
    }
    return known;
  }

  private <T> T withAddress(Supplier<T> code) {
    return Serialization$.MODULE$.withTransportInformation(system, code::get);
  }

  public Parcel wrap(ActorPath recipient, Object message, @Nullable ActorRef sender) {
    return withAddress(() -> {
      Serializer serializer = serialization().findSerializerFor(message);
      return new Parcel(
          recipient.toSerializationFormat(),
          sender == null ? null : Serialization.serializedActorPath(sender),
          serializer.identifier(),
          Serializers.manifestFor(serializer, message),
          serialization().serialize(message).get());
    });
  }

  /**
   * Wraps a message that is already serialized. The parcel names this process as the sender, so
   * that the receiver verifies the sender as it does on a real connection.
   */
  public Parcel wrap(String recipient, OutgoingMessage letter) {
    Serializer serializer = serialization().findSerializerFor(letter.message());
    return new Parcel(
        recipient,
        provider.getDefaultAddress() + "/system",
        serializer.identifier(),
        Serializers.manifestFor(serializer, letter.message()),
        letter.body().toArray());
  }

  /** Returns the maximum size of a message to this actor. */
  public long frameBytes(ActorPath recipient) {
    return RemotingCheck.frameBytes(system.settings().config(), recipient.toStringWithoutAddress());
  }

  public Object read(Parcel parcel) {
    return withAddress(() ->
        serialization()
            .deserialize(parcel.bytes(), parcel.serializerId(), parcel.manifest())
            .get());
  }

  /**
   * @param message the deserialized content of the parcel
   */
  public void deliver(Parcel parcel, Object message) {
    String from = parcel.sender();
    ActorRef sender = from == null ? ActorRef.noSender() : resolve(from);
    ActorRef recipient = resolve(parcel.recipient());
    if (message instanceof ActorSelectionMessage selection) {
      ActorSelection$.MODULE$.deliverSelection((InternalActorRef) recipient, sender, selection);
    } else {
      recipient.tell(message, sender);
    }
  }

  private ActorRef resolve(String path) {
    ActorRef known = systemActors.get(path);
    if (known != null && !known.isTerminated()) {
      return known;
    }
    ActorRef found = provider.resolveActorRef(path);
    if (path.contains("/system")) {
      systemActors.put(path, found);
    }
    return found;
  }
}
