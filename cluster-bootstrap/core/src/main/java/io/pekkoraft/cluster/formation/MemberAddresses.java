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
 * Decides which address of a member is used when the address book and the log disagree. The log is
 * out of date after a member has moved. The configured address is out of date after a member was
 * readmitted on another machine. Either source can be wrong, so at first the log is used only for
 * members that the book lacks. A known address is replaced when the member does not answer there,
 * and has just sent a message from its logged or configured address.
 */
final class MemberAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(MemberAddresses.class);

  /** An address in the book counts as outdated after this many unanswered rounds of requests. */
  private static final int SILENT_ROUNDS = 3;

  private final NodeId self;
  private final MemberList list;
  private final AddressBook book;

  /** The configuration in this node's log, and in the log of each node that has answered. */
  private final Map<NodeId, Configuration> views = new HashMap<>();

  /** Nodes that have asked to join, and are not in any known configuration yet. */
  private final Map<NodeId, Member> newcomers = new HashMap<>();

  /** The members that have answered from their address in the book, with their incarnations. */
  private final Map<NodeId, Long> confirmed = new HashMap<>();

  /** The number of unanswered rounds for each member whose address is in doubt. */
  private final Map<NodeId, Integer> doubted = new HashMap<>();

  MemberAddresses(NodeId self, MemberList list, AddressBook book) {
    this.self = self;
    this.list = list;
    this.book = book;
  }

  /** Records the configuration in the log of a node, which may be this node. */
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
   * Records that a node has just sent a message from this address.
   *
   * @param joins whether the node asks to join. If so, its data directory is new, and no copy of it
   *     can be running elsewhere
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

  /**
   * Drops the other nodes' configurations, because a leader will now bring the local log up to
   * date.
   */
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
    doubted.forEach((id, rounds) -> {
      Stream.ofNullable(book.address(id)).forEach(addresses::add);
      if (rounds == SILENT_ROUNDS) {
        candidates(id).forEach(addresses::add);
      }
    });
    return addresses;
  }

  /**
   * Returns the records of a member in the configurations that the other nodes have logged. The
   * member's own log is ignored, because the member may not know that it was replaced.
   */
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
