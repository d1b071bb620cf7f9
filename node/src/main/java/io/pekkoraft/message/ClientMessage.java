package io.pekkoraft.message;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.PeerMessage.Answered;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/** The messages between a remote client, which has no member in its process, and a member. */
@InternalApi
public sealed interface ClientMessage extends Carried {

  /**
   * A command or a read.
   *
   * @param id an increasing number that is unique for the client
   * @param kind {@code SESSION} for a session request, and otherwise {@code COMMAND}
   * @param consistency the consistency of a read, or null for a command
   * @param timeoutNanos the remaining timeout
   * @param trace the value of {@link RequestTrace#context}
   */
  record Request(
      long id,
      LogEntry.Kind kind,
      Bytes command,
      @Nullable ReadConsistency consistency,
      long timeoutNanos,
      String trace) {

    /** Creates a request that is not traced. */
    public Request(
        long id,
        LogEntry.Kind kind,
        Bytes command,
        @Nullable ReadConsistency consistency,
        long timeoutNanos) {
      this(id, kind, command, consistency, timeoutNanos, "");
    }

    /** Returns an upper bound on the bytes that this request takes in a message. */
    public int carriedBytes() {
      return 2 * PeerMessage.NUMBERS_BYTES + command.length() + trace.length();
    }
  }

  /**
   * A batch of requests from the client. Each gets its own answer in an {@link Outcomes} message.
   *
   * @param epoch the epoch that the group must have to serve the requests, or 0 if the client knows
   *     no epoch
   */
  record Requests(String group, List<Request> all, long epoch) implements ClientMessage {

    /** Creates a batch that the group may serve in any epoch. */
    public Requests(String group, List<Request> all) {
      this(group, all, 0);
    }

    @Override
    public boolean isBulk() {
      return true;
    }

    @Override
    public long carriedBytes() {
      return all.stream().mapToLong(Request::carriedBytes).sum();
    }
  }

  /**
   * A poll from the client, which checks that the member is alive and asks for its {@link View}.
   *
   * @param waiting the ids of the client's overdue requests, in ascending order
   */
  record Look(String group, List<Long> waiting) implements ClientMessage {}

  /** A batch of outcomes from the member. */
  record Outcomes(List<Answered> all) implements ClientMessage {
    @Override
    public boolean isBulk() {
      return true;
    }

    @Override
    public long carriedBytes() {
      return all.stream().mapToLong(Answered::carriedBytes).sum();
    }
  }

  /**
   * A part of an answer that is too large for a message.
   *
   * @param index the log index of the command, or the last index that the read reflects
   * @param length the length of the whole answer
   * @param from the offset of this part
   */
  record Part(long requestId, long index, int length, int from, Bytes bytes)
      implements ClientMessage {
    @Override
    public boolean isBulk() {
      return true;
    }

    @Override
    public long carriedBytes() {
      return bytes.length();
    }
  }

  /**
   * A member's view of its group, sent in reply to a {@link Look}.
   *
   * @param term the member's term, or 0 if the process has no active member of the group
   * @param commitIndex the member's commit index
   * @param leader the Artery address of the leader, or empty if none is known
   * @param reason why there is no leader or the member is inactive; otherwise empty
   * @param members the Artery addresses of all members except witnesses; may be stale if the term
   *     is 0
   * @param unknown the ids from the {@link Look} that are not pending at this member
   * @param epoch the group's epoch, or 0 if the process has no member, or runs a release that does
   *     not report epochs
   * @param configuration the members with their roles and present addresses; null without an epoch,
   *     or before release 0.7.0
   */
  record View(
      long term,
      long commitIndex,
      String leader,
      String reason,
      List<String> members,
      List<Long> unknown,
      long epoch,
      @Nullable Configuration configuration)
      implements ClientMessage {

    /** Creates a view without a configuration. */
    public View(
        long term,
        long commitIndex,
        String leader,
        String reason,
        List<String> members,
        List<Long> unknown,
        long epoch) {
      this(term, commitIndex, leader, reason, members, unknown, epoch, null);
    }

    /** Creates a view without an epoch. */
    public View(
        long term,
        long commitIndex,
        String leader,
        String reason,
        List<String> members,
        List<Long> unknown) {
      this(term, commitIndex, leader, reason, members, unknown, 0);
    }
  }
}
