package io.pekkoraft.codec;

import io.pekkoraft.log.JournalEvent;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.persistence.JournalSerializer;
import io.pekkoraft.persistence.StoredSnapshot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.serialization.JavaSerializer;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Checks at startup that the message types of pekko-raft are bound to the right serializers. The
 * bindings can be overridden by the configuration, or lost when a repackaged jar omits {@code
 * reference.conf}. Without this check, the only symptom would be that members receive no messages.
 */
public final class SerializationCheck {

  private SerializationCheck() {}

  /**
   * @throws IllegalStateException if a type is bound to the wrong serializer. The message names the
   *     type and the remedy
   */
  public static void check(ClassicActorSystemProvider system) {
    Serialization serialization = SerializationExtension.get(system);
    List<String> problems = new ArrayList<>();
    expected()
        .forEach((type, serializer) -> checkBinding(serialization, type, serializer, problems));
    if (!problems.isEmpty()) {
      throw new IllegalStateException(
          "pekko-raft cannot run with this serialization configuration: "
              + String.join("; ", problems)
              + ". Remove the bindings of these types from your configuration, and if the jars were"
              + " repackaged, make sure that all reference.conf files were merged");
    }
  }

  private static Map<Class<?>, Class<? extends SerializerWithStringManifest>> expected() {
    Map<Class<?>, Class<? extends SerializerWithStringManifest>> expected = new LinkedHashMap<>();
    expected.put(Envelope.class, EnvelopeSerializer.class);
    expected.put(JournalEvent.Founded.class, JournalSerializer.class);
    expected.put(JournalEvent.LogBatch.class, JournalSerializer.class);
    expected.put(StoredSnapshot.class, JournalSerializer.class);
    return expected;
  }

  @SuppressWarnings("ReferenceEquality") // identity is meant
  private static void checkBinding(
      Serialization serialization,
      Class<?> type,
      Class<? extends SerializerWithStringManifest> wanted,
      List<String> problems) {
    try {
      Serializer found = serialization.serializerFor(type);
      if (found instanceof JavaSerializer) {
        problems.add(
            type.getName()
                + " would go through Java serialization (pekko.actor.allow-java-serialization is"
                + " on), which allows remote code execution");
      } else if (found.getClass() != wanted) {
        problems.add(
            type.getName()
                + " is bound to "
                + found.getClass().getName()
                + ", not to "
                + wanted.getName());
      } else if (serialization.serializerByIdentity().apply(found.identifier()) != found) {
        problems.add(
            "the identifier "
                + found.identifier()
                + " of "
                + wanted.getName()
                + " is also used by another serializer");
      }
    } catch (Exception e) {
      // Pekko throws a checked exception that its methods do not declare.
      problems.add(type.getName() + " has no serializer (" + e.getMessage() + ")");
    }
  }
}
