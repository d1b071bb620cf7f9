package io.pekkoraft.host;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.NodeObserver;
import io.pekkoraft.transport.AddressBook;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The processes to which a member keeps connections: those of its group's present members. The
 * {@link AddressBook} forgets nobody, and a removed member would be dialled for ever.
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

  /** All known ones until the members are known. For any thread. */
  Collection<String> addresses() {
    List<NodeId> present = members;
    Map<NodeId, String> known = book.addresses();
    return present.isEmpty()
        ? known.values()
        : present.stream().map(known::get).filter(Objects::nonNull).toList();
  }
}
