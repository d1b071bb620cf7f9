package io.pekkoraft.message;

import io.pekkoraft.api.ReadConsistency;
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
   * @param id grows from one to the next; unique for the client
   * @param kind {@code COMMAND}, also for a read; or {@code SESSION}
   * @param consistency null for a command
   * @param timeoutNanos how long the client still waits
   * @param trace {@link RequestTrace#context}
   */
  record Request(
      long id,
      LogEntry.Kind kind,
      Bytes command,
      @Nullable ReadConsistency consistency,
      long timeoutNanos,
      String trace) {

    /** One that nobody traces. */
    public Request(
        long id,
        LogEntry.Kind kind,
        Bytes command,
        @Nullable ReadConsistency consistency,
        long timeoutNanos) {
      this(id, kind, command, consistency, timeoutNanos, "");
    }

    /** What it takes in a message, at most. */
    public int carriedBytes() {
      return 2 * PeerMessage.NUMBERS_BYTES + command.length() + trace.length();
    }
  }

  /**
   * The client asks; each request is answered for itself, in {@link Outcomes}.
   *
   * @param epoch a member of another epoch serves none of them; 0 if the client knows none
   */
  record Requests(String group, List<Request> all, long epoch) implements ClientMessage {

    /** For a member of any epoch. */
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
   * The client wants to know whether the member is there, and what it sees.
   *
   * @param waiting the requests that it was asked some time ago, in their order
   */
  record Look(String group, List<Long> waiting) implements ClientMessage {}

  /** How requests ended. */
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
   * @param index where the command stands, or how much of the log the answer includes
   * @param length of the whole answer
   * @param from where this part begins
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
   * What a member sees.
   *
   * @param term its term; 0 if there is no member of the group, or one that takes no part
   * @param commitIndex what it knows to be committed
   * @param leader Artery address of the leader's process; empty if it knows none
   * @param reason why there is none, or why this member takes no part; empty if all is well
   * @param members Artery addresses of all that have a state; in term 0 they may be long gone
   * @param unknown those of the requests named in {@link Look} that are not being worked at
   * @param epoch of its group; 0 if there is no member, or one of a version that does not say
   */
  record View(
      long term,
      long commitIndex,
      String leader,
      String reason,
      List<String> members,
      List<Long> unknown,
      long epoch)
      implements ClientMessage {

    /** Without an epoch. */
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
