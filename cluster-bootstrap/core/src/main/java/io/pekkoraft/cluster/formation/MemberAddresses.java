package io.pekkoraft.cluster.formation;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.transport.AddressBook;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which address of a member is used when the address book and the log disagree. Either may
 * be out of date: the log after a member was moved, the settings after one was readmitted on
 * another machine. So the log only fills gaps in the book. A known address is replaced when the
 * member does not answer there, and has just spoken from its logged or configured address.
 */
final class MemberAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(MemberAddresses.class);

  /** After so many rounds of asking, a member is taken not to be at its address in the book. */
  private static final int SILENT_ROUNDS = 3;

  private final NodeId self;
  private final MemberList list;
  private final AddressBook book;

  /** The members by this node's own log, and by the logs of others that have answered. */
  private final Map<NodeId, Configuration> views = new HashMap<>();

  /** Processes that ask to join, and that no log has yet. */
  private final Map<NodeId, Member> newcomers = new HashMap<>();

  /** The data directory with which each member has spoken from its address in the book. */
  private final Map<NodeId, Long> confirmed = new HashMap<>();

  /** The members whose addresses are in doubt, each with its rounds of asking without an answer. */
  private final Map<NodeId, Integer> doubted = new HashMap<>();

  MemberAddresses(NodeId self, MemberList list, AddressBook book) {
    this.self = self;
    this.list = list;
    this.book = book;
  }

  /** The log of the teller, which may be this node, has these members. */
  void logged(NodeId teller, Configuration members) {
    views.put(teller, members);
    for (Member member : members.members()) {
      NodeId id = member.id();
      if (member.address().isEmpty() || id.equals(self)) {
        continue;
      }
      Member newcomer = newcomers.get(id);
      boolean hasJustAsked = newcomer != null && newcomer.incarnation() == member.incarnation();
      if (hasJustAsked) {
        newcomers.remove(id);
      }
      String known = book.address(id);
      if (known == null) {
        book.put(id, member.address());
      } else if (newcomer != null && hasJustAsked) {
        use(id, member.incarnation(), newcomer.address());
      } else if (!known.equals(member.address())
          && !Objects.equals(confirmed.get(id), member.incarnation())) {
        doubted.putIfAbsent(id, 0);
      }
    }
  }

  /**
   * A process has spoken from this address just now.
   *
   * @param joins whether it asks to join; its data directory is new then, and has no copy
   */
  void heard(Identity speaker, String address, boolean joins) {
    NodeId id = speaker.node();
    long incarnation = speaker.incarnation();
    if (id.equals(self)) {
      return;
    }
    if (logged(id).noneMatch(member -> member.incarnation() == incarnation)) {
      if (joins) {
        newcomers.put(id, new Member(id, incarnation, address));
      }
    } else if (address.equals(book.address(id))) {
      use(id, incarnation, address);
    } else if (candidates(id).anyMatch(address::equals)) {
      if (joins || doubted.computeIfAbsent(id, first -> 0) >= SILENT_ROUNDS) {
        use(id, incarnation, address);
      }
    }
  }

  private void use(NodeId id, long incarnation, String address) {
    String before = book.address(id);
    if (!address.equals(before)) {
      LOG.info(
          "'{}' is at {} now, not at {}; correct pekko-raft.node.members if it has the old address",
          id,
          address,
          before);
      book.put(id, address);
    }
    confirmed.put(id, incarnation);
    doubted.remove(id);
  }

  /** A leader is heard, and will bring this node's own log up to date. */
  void forgetOtherLogs() {
    views.keySet().removeIf(teller -> !teller.equals(self));
  }

  boolean hasDoubts() {
    return !doubted.isEmpty();
  }

  /** Begins another round of asking, and returns the addresses to ask. */
  Set<String> nextRound() {
    doubted.keySet().removeIf(id -> candidates(id).allMatch(one -> one.equals(book.address(id))));
    doubted.replaceAll((id, rounds) -> Math.min(rounds + 1, SILENT_ROUNDS));
    Set<String> addresses = new TreeSet<>();
    doubted.forEach(
        (id, rounds) -> {
          Stream.ofNullable(book.address(id)).forEach(addresses::add);
          if (rounds == SILENT_ROUNDS) {
            candidates(id).forEach(addresses::add);
          }
        });
    return addresses;
  }

  /** What a member says of itself does not count: it may have been replaced, and not know it. */
  private Stream<Member> logged(NodeId id) {
    return views.entrySet().stream()
        .filter(view -> !view.getKey().equals(id))
        .flatMap(view -> Stream.ofNullable(view.getValue().member(id)));
  }

  private Stream<String> candidates(NodeId id) {
    return logged(id)
        .flatMap(member -> Stream.of(member.address(), list.address(id)))
        .filter(address -> address != null && !address.isEmpty());
  }
}
