package io.pekkoraft.transport;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The current addresses of the members' actor systems, as {@code pekko://system@host:port}. An
 * address does not identify a member: each message names its recipient, and any other member drops
 * it. Thread-safe.
 */
public final class AddressBook {
  private volatile Map<NodeId, String> addresses;

  /**
   * @param known the initial addresses; other members are unreachable until they are added
   */
  public AddressBook(Map<NodeId, String> known) {
    addresses = Collections.unmodifiableMap(new TreeMap<>(known));
  }

  /**
   * Returns an immutable map of all addresses. The same map object is returned until an address
   * changes.
   */
  public Map<NodeId, String> addresses() {
    return addresses;
  }

  /** The address of a member, or null. */
  public @Nullable String address(NodeId member) {
    return addresses.get(member);
  }

  /**
   * Returns a copy of the configuration with missing addresses filled in from this book, where the
   * book has them. Only members that have joined the group get an address.
   */
  public Configuration completed(Configuration members) {
    return members.withAddresses(member -> {
      String known = address(member.id());
      return member.address().isEmpty() && member.hasJoined() && known != null
          ? known
          : member.address();
    });
  }

  /**
   * Returns the members at an address. There can be several if one member now uses an address that
   * this book still lists for another.
   */
  public List<NodeId> membersAt(String address) {
    return addresses.entrySet().stream()
        .filter(entry -> entry.getValue().equals(address))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Adds the configured address of each member that has no entry yet. */
  public synchronized void putUnknown(Configuration members) {
    for (Member member : members.members()) {
      if (address(member.id()) == null && !member.address().isEmpty()) {
        put(member.id(), member.address());
      }
    }
  }

  /** Sets or replaces a member's address. */
  public synchronized void put(NodeId member, String address) {
    if (!address.equals(addresses.get(member))) {
      Map<NodeId, String> changed = new TreeMap<>(addresses);
      changed.put(member, address);
      addresses = Collections.unmodifiableMap(changed);
    }
  }
}
