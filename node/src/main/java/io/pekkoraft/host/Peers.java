package io.pekkoraft.host;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.transport.AddressBook;
import io.pekkoraft.transport.Transport;
import io.pekkoraft.transport.Transport.Recipient;
import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the actors of a group's other members at their current addresses. Thread-safe. Unless an
 * address has changed, a lookup costs two volatile reads and one map access.
 */
final class Peers {
  private final Transport transport;
  private final AddressBook book;
  private final String actorName;
  private volatile Resolved resolved;

  /**
   * @param addresses the addresses from which the references were resolved
   */
  private record Resolved(Map<NodeId, String> addresses, Map<NodeId, Recipient> references) {}

  /**
   * @param actorName the name of each member's actor below {@code /system}
   */
  Peers(ActorSystem<?> system, AddressBook book, String actorName) {
    this.transport = Transport.of(system);
    this.book = book;
    this.actorName = actorName;
    this.resolved = resolve(book.addresses());
  }

  /** Returns the member's actor, or null if its address is unknown. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  @Nullable Recipient get(NodeId member) {
    Map<NodeId, String> present = book.addresses();
    Resolved known = resolved;
    if (known.addresses() != present) {
      known = resolve(present); // a race is harmless: both threads compute the same result
      resolved = known;
    }
    return known.references().get(member);
  }

  /**
   * Returns whether the member's process is connected and responds; see {@link Transport#answers}.
   */
  boolean answers(NodeId member) {
    String address = book.address(member);
    return address != null && transport.answers(address);
  }

  private Resolved resolve(Map<NodeId, String> addresses) {
    Map<NodeId, Recipient> references = new HashMap<>();
    addresses.forEach(
        (member, address) -> references.put(member, transport.recipient(address, actorName)));
    return new Resolved(addresses, references);
  }
}
