package io.pekkoraft.rules;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AboutNamesakes;
import org.apache.pekko.annotation.InternalApi;

/**
 * Checks that a message comes from a member of this group, and is addressed to this node's current
 * boot id. This is the first check on every message.
 */
@InternalApi
public final class IdentityRule {
  private IdentityRule() {}

  /** The result of the check. Unless it is {@code ACCEPT}, the message is dropped and counted. */
  public enum Verdict {
    ACCEPT,
    WRONG_CLUSTER,
    WRONG_GROUP,
    WRONG_NODE,
    /** Addressed to another data directory of this node. */
    OTHER_INCARNATION,
    /** Addressed to an earlier run of this node. */
    OTHER_LIFE,
    /** The sender's data directory is not the one that the configuration records for it. */
    SENDER_INCARNATION,
    /**
     * The sender has this node's own id, so another process runs on a copy of this node's data
     * directory.
     */
    OWN_NAME,
    /** The sender runs a release older than 0.6.0. */
    OLDER_RELEASE,
    /** The sender is not in the configuration, and only members may send this message. */
    NOT_A_MEMBER,
    /** Two processes use the sender's id, so their messages may conflict. */
    TWO_PROCESSES
  }

  /**
   * @param message the message; a reply must carry the boot id of the process that sent the request
   * @param own a header from this node to itself, with its group, id, incarnation and boot id
   * @param introduced whether the sender claims membership in a configuration that is at least as
   *     new as this node's. If so, the sender's requests are accepted even if this node's
   *     configuration does not list the sender. Its replies are still checked against this node's
   *     configuration
   * @param doubted whether two processes are known to use the sender's id
   */
  public static Verdict decide(
      Header header,
      PeerMessage message,
      Header own,
      Configuration configuration,
      boolean introduced,
      boolean doubted) {
    if (!header.group().equals(own.group())) {
      return header.group().cluster().equals(own.group().cluster())
          ? Verdict.WRONG_GROUP
          : Verdict.WRONG_CLUSTER;
    }
    if (!header.to().equals(own.to())) {
      return Verdict.WRONG_NODE;
    }
    if (header.toIncarnation() != own.toIncarnation()) {
      return Verdict.OTHER_INCARNATION;
    }
    if (header.from().equals(own.from())) {
      return Verdict.OWN_NAME;
    }
    if (header.isOfOlderRelease()) {
      return Verdict.OLDER_RELEASE;
    }
    Member sender = configuration.member(header.from());
    boolean isMembershipNotice =
        message instanceof PeerMessage.Introduction || message instanceof PeerMessage.Removed;
    if (!isMembershipNotice && !(introduced && !message.answers())) {
      if (sender == null && message.isOfMembersOnly()) {
        return Verdict.NOT_A_MEMBER;
      }
      if (sender != null && sender.incarnation() != header.fromIncarnation()) {
        return Verdict.SENDER_INCARNATION;
      }
    }
    if (doubted && !(message instanceof AboutNamesakes)) {
      return Verdict.TWO_PROCESSES;
    }
    boolean answers = message.answers();
    boolean known = answers || header.toLife() != Header.UNKNOWN_LIFE;
    return known && header.toLife() != own.toLife() ? Verdict.OTHER_LIFE : Verdict.ACCEPT;
  }
}
