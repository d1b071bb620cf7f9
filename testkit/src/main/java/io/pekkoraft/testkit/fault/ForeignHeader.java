package io.pekkoraft.testkit.fault;

import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;

/**
 * The kinds of wrong message headers. Each kind names either a sender that is not in this group, or
 * a receiver other than the process that gets the message.
 */
public enum ForeignHeader {
  OTHER_CLUSTER {
    @Override
    Header of(Header header, long stranger) {
      GroupIdentity group = header.group();
      return ofGroup(header, new GroupIdentity("another", group.group(), group.incarnation()));
    }
  },
  OTHER_GROUP {
    @Override
    Header of(Header header, long stranger) {
      GroupIdentity group = header.group();
      return ofGroup(header, new GroupIdentity(group.cluster(), "another", group.incarnation()));
    }
  },
  /** A group with the same name that was formed separately. */
  OTHER_FORMATION {
    @Override
    Header of(Header header, long stranger) {
      GroupIdentity group = header.group();
      return ofGroup(
          header, new GroupIdentity(group.cluster(), group.group(), group.incarnation() + 1));
    }
  },
  /** A sender whose data directory the group never admitted. */
  OTHER_INCARNATION {
    @Override
    Header of(Header header, long stranger) {
      return from(header, header.from(), header.fromIncarnation() - 1, header.fromLife());
    }
  },
  /** Addressed to another incarnation of the receiver, that is, to a different data directory. */
  OTHER_RECEIVER {
    @Override
    Header of(Header header, long stranger) {
      return to(header, header.toIncarnation() - 1, header.toLife());
    }
  },
  /** Addressed to another boot id of the receiver, as if the receiver had restarted. */
  OTHER_LIFE {
    @Override
    Header of(Header header, long stranger) {
      return to(header, header.toIncarnation(), header.toLife() ^ 2);
    }
  },
  /**
   * A sender that is not a member. Members drop most of its messages, but still process its vote
   * requests.
   */
  NON_MEMBER {
    @Override
    Header of(Header header, long stranger) {
      return from(header, NodeId.of("stranger"), 7, stranger);
    }
  };

  private static final int TERMS_LATER = 105;

  /**
   * @param header a valid header
   * @param stranger the boot id to use for a sender that is not a member
   */
  abstract Header of(Header header, long stranger);

  /** Returns a copy of the message with this kind of header. */
  public Envelope of(Envelope sent, long stranger) {
    return new Envelope(of(sent.header(), stranger), sent.message());
  }

  /**
   * Returns a copy of the message with this kind of header and a much higher term. A member that
   * wrongly accepts the copy changes its term, which the checks detect.
   */
  public Envelope later(Envelope sent, long stranger) {
    PeerMessage message = sent.message();
    return new Envelope(
        of(sent.header(), stranger), OtherTerm.copy(message, message.term() + TERMS_LATER));
  }

  private static Header ofGroup(Header header, GroupIdentity group) {
    return new Header(
        group,
        header.from(),
        header.fromIncarnation(),
        header.fromLife(),
        header.to(),
        header.toIncarnation(),
        header.toLife());
  }

  private static Header from(Header header, NodeId from, long incarnation, long bootId) {
    return new Header(
        header.group(),
        from,
        incarnation,
        bootId,
        header.to(),
        header.toIncarnation(),
        header.toLife());
  }

  private static Header to(Header header, long incarnation, long bootId) {
    return new Header(
        header.group(),
        header.from(),
        header.fromIncarnation(),
        header.fromLife(),
        header.to(),
        incarnation,
        bootId);
  }
}
