package io.pekkoraft.cluster.member;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.transport.AddressBook;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Determines the current addresses of the members of a formed group. The address book has
 * precedence. For a member that is not in the book, the address in the group's log is used.
 *
 * <p>{@code why()} reports the current addresses, so that tools can find the members. {@code
 * status()} reports the addresses in the log, because callers build membership changes from the
 * configuration in that status.
 */
final class PresentAddresses {

  private PresentAddresses() {}

  static Configuration of(Configuration remembered, AddressBook book, Consumer<String> log) {
    return remembered.withAddresses(member -> address(member, book, log));
  }

  /**
   * Replaces the addresses in a status with the current ones. The log still has the address at
   * which each member joined.
   */
  static RaftStatus in(RaftStatus status, AddressBook book) {
    Configuration present =
        status
            .configuration()
            .withAddresses(member ->
                member.hasJoined()
                    ? Objects.requireNonNullElse(book.address(member.id()), member.address())
                    : member.address());
    return new RaftStatus(
        status.group(),
        status.node(),
        status.role(),
        status.term(),
        status.leader(),
        status.commitIndex(),
        status.appliedIndex(),
        status.durableIndex(),
        status.lastIndex(),
        status.firstIndex(),
        status.snapshotIndex(),
        present,
        status.reason(),
        status.stopped(),
        status.progress(),
        status.autopilot(),
        status.removed(),
        status.age(),
        status.version(),
        status.conditions());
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
