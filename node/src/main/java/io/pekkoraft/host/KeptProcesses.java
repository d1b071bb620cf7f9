package io.pekkoraft.host;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.transport.AddressBook;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Tracks the addresses of the group's current members, to which this member keeps connections. The
 * {@link AddressBook} alone is not enough: it also lists removed members, which would then be
 * dialled forever.
 */
final class KeptProcesses implements NodeObserver {
  private final AddressBook book;
  private volatile List<NodeId> members = List.of();

  KeptProcesses(AddressBook book) {
    this.book = book;
  }

  @Override
  public void membersChanged(Configuration present) {
    members = present.members().stream().map(Member::id).toList();
  }

  /**
   * Returns the members' addresses. Until the group's configuration is known, returns all addresses
   * in the address book. Thread-safe.
   */
  Collection<String> addresses() {
    List<NodeId> present = members;
    Map<NodeId, String> known = book.addresses();
    return present.isEmpty()
        ? known.values()
        : present.stream().map(known::get).filter(Objects::nonNull).toList();
  }
}
