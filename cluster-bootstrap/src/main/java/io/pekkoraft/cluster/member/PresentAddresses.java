package io.pekkoraft.cluster.member;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.transport.AddressBook;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the members of a formed group their current addresses. The address book has precedence, and
 * the address that the group has stored is used where the book has none.
 */
final class PresentAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(PresentAddresses.class);

  private PresentAddresses() {}

  static Configuration of(Configuration remembered, AddressBook book) {
    return remembered.withAddresses(member -> address(member, book));
  }

  private static String address(Member member, AddressBook book) {
    String known = book.address(member.id());
    String before = member.address();
    if (known == null && !before.isEmpty()) {
      book.put(member.id(), before);
    } else if (known != null && !before.isEmpty() && !before.equals(known)) {
      LOG.info("'{}' has moved from {} to {}", member.id(), before, known);
    }
    return known == null ? before : known;
  }
}
