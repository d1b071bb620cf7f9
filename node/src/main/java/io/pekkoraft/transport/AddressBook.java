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
 * Where the members' actor systems listen at present, as {@code pekko://system@host:port}. An
 * address is no identity: messages name the member that they are for, and another one drops them.
 * Safe to use from any thread.
 */
public final class AddressBook {
  private volatile Map<NodeId, String> addresses;

  /**
   * @param known what is known now; members that are not in it cannot be reached until they are put
   */
  public AddressBook(Map<NodeId, String> known) {
    addresses = Collections.unmodifiableMap(new TreeMap<>(known));
  }

  /** All that is known: never changed, but replaced by another one. A volatile read. */
  public Map<NodeId, String> addresses() {
    return addresses;
  }

  /** The address of a member, or null. */
  public @Nullable String address(NodeId member) {
    return addresses.get(member);
  }

  /** The same members, each with an address if that is known here, or was before. */
  public Configuration completed(Configuration members) {
    return members.withAddresses(
        member -> {
          String known = address(member.id());
          return member.address().isEmpty() && member.hasJoined() && known != null
              ? known
              : member.address();
        });
  }

  /** The members at an address: one, unless one is known by an address that is another's now. */
  public List<NodeId> membersAt(String address) {
    return addresses.entrySet().stream()
        .filter(entry -> entry.getValue().equals(address))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Those of whom nothing is known are where the configuration says. */
  public synchronized void putUnknown(Configuration members) {
    for (Member member : members.members()) {
      if (address(member.id()) == null && !member.address().isEmpty()) {
        put(member.id(), member.address());
      }
    }
  }

  /** From now on the member is at this address. */
  public synchronized void put(NodeId member, String address) {
    if (!address.equals(addresses.get(member))) {
      Map<NodeId, String> changed = new TreeMap<>(addresses);
      changed.put(member, address);
      addresses = Collections.unmodifiableMap(changed);
    }
  }
}
