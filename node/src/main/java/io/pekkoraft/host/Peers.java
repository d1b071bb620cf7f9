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
 * The actors of a group's other members, wherever they are at present. Safe to use from any thread;
 * asking costs two volatile reads and a look into a map as long as nobody moves.
 */
final class Peers {
  private final Transport transport;
  private final AddressBook book;
  private final String actorName;
  private volatile Resolved resolved;

  /**
   * @param addresses what the references were resolved of
   */
  private record Resolved(Map<NodeId, String> addresses, Map<NodeId, Recipient> references) {}

  /**
   * @param actorName of the members' actors below {@code /system}
   */
  Peers(ActorSystem<?> system, AddressBook book, String actorName) {
    this.transport = Transport.of(system);
    this.book = book;
    this.actorName = actorName;
    this.resolved = resolve(book.addresses());
  }

  /** The actor of a member, or null while nobody knows where it is. */
  @Nullable Recipient get(NodeId member) {
    Map<NodeId, String> present = book.addresses();
    Resolved known = resolved;
    if (known.addresses() != present) {
      known = resolve(present); // by two threads at once: twice the same
      resolved = known;
    }
    return known.references().get(member);
  }

  /** {@link Transport#answers}, for the process of a member. */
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
