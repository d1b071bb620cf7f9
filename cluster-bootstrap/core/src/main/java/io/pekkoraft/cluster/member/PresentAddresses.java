package io.pekkoraft.cluster.member;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.transport.AddressBook;
import java.util.function.Consumer;

/**
 * Gives the members of a formed group their current addresses. The address book has precedence, and
 * the address that the group has stored is used where the book has none.
 */
final class PresentAddresses {

  private PresentAddresses() {}

  static Configuration of(Configuration remembered, AddressBook book, Consumer<String> log) {
    return remembered.withAddresses(member -> address(member, book, log));
  }

  private static String address(Member member, AddressBook book, Consumer<String> log) {
    String known = book.address(member.id());
    String before = member.address();
    if (known == null && !before.isEmpty()) {
      book.put(member.id(), before);
    } else if (known != null && !before.isEmpty() && !before.equals(known)) {
      log.accept("'%s' has moved from %s to %s".formatted(member.id(), before, known));
    }
    return known == null ? before : known;
  }
}
