package io.pekkoraft.observe;

import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.observe.FlightRecord.Decision;
import io.pekkoraft.observe.FlightRecord.Line;
import io.pekkoraft.observe.FlightRecord.Message;
import io.pekkoraft.observe.FlightRecord.Way;
import io.pekkoraft.time.TimeAndChance;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/**
 * Records the headers of a member's latest messages, and its recent decisions. The recorder is
 * always on, so it allocates nothing per message. Rare messages, such as votes, have their own
 * buffer, so that a busy group's traffic does not evict them. Thread-safe.
 */
public final class FlightRecorder {
  private static final int OFTEN = 8192;
  private static final int SELDOM = 2048;
  private static final int DECISIONS = 1000;
  private static final Way[] WAYS = {Way.SENT, Way.HEARD, Way.REFUSED};

  /**
   * The maximum number of peers whose names are stored. Messages of any further peer are recorded
   * under the last stored name.
   */
  private static final int PEERS = 256;

  /**
   * @param number the sequence number of the line. In the copies that {@code read} sorts, it is the
   *     line's age instead, counted in recorded events
   */
  private record Kept(int number, Line line) {}

  /** A ring buffer of messages packed into longs. It grows on demand, within the budget. */
  private static final class Ring {
    private static final int FIELDS = 7;
    private static final int FIRST = 16;

    private long[] numbers = new long[FIRST * FIELDS];
    private int room = FIRST;
    private int size;
    private int next;

    /**
     * Returns the array offset for the next message. First resizes the buffer if necessary, to at
     * most {@code limit} messages.
     */
    int next(int limit) {
      if (room > limit || (size == room && room < limit)) {
        resize(Math.min(limit, 2 * room));
      }
      int at = next;
      next = at + 1 == room ? 0 : at + 1;
      size = Math.min(size + 1, room);
      return at * FIELDS;
    }

    private void resize(int newRoom) {
      long[] resized = new long[newRoom * FIELDS];
      size = Math.min(size, newRoom);
      for (int i = 0; i < size; i++) {
        int from = Math.floorMod(next - size + i, room);
        System.arraycopy(numbers, from * FIELDS, resized, i * FIELDS, FIELDS);
      }
      numbers = resized;
      room = newRoom;
      next = size % room;
    }

    int size() {
      return size;
    }
  }

  private final FlightBudget budget;
  private final TimeAndChance time;
  private final GroupIdentity group;
  private final NodeId self;
  private final Ring often = new Ring();
  private final Ring seldom = new Ring();
  private final Deque<Kept> decisions = new ArrayDeque<>();
  private final MessageHeaders headers = new MessageHeaders();
  private final List<NodeId> peers = new ArrayList<>();
  private long bootId;
  private Role role = Role.RECOVERING;
  private long term;
  private long commitIndex;
  private int sequence;

  public FlightRecorder(TimeAndChance time, GroupIdentity group, NodeId self) {
    this(time, group, self, new FlightBudget());
  }

  /** Creates a recorder that shares a budget with the recorders of other members. */
  public FlightRecorder(TimeAndChance time, GroupIdentity group, NodeId self, FlightBudget budget) {
    this.budget = budget;
    this.time = time;
    this.group = group;
    this.self = self;
  }

  public synchronized void sent(Envelope envelope) {
    bootId = envelope.header().fromLife();
    add(Way.SENT, envelope.header().to(), envelope.message());
  }

  /**
   * @param committed the member's own commit index
   */
  public synchronized void heard(Envelope envelope, boolean isLetIn, long committed) {
    commitIndex = committed;
    add(isLetIn ? Way.HEARD : Way.REFUSED, envelope.header().from(), envelope.message());
  }

  private void add(Way way, NodeId peer, PeerMessage message) {
    Ring ring = headers.read(message) ? often : seldom;
    int at = ring.next(budget.lines(ring == often ? OFTEN : SELDOM));
    long[] numbers = ring.numbers;
    numbers[at] = time.monotonicNanos();
    numbers[at + 1] = (long) sequence++ << 32 | number(peer) << 16 | headers.kind << 8 | code(way);
    numbers[at + 2] = message.term();
    numbers[at + 3] = headers.index;
    numbers[at + 4] = headers.number;
    numbers[at + 5] = headers.detail;
    numbers[at + 6] = commitIndex;
  }

  private static int code(Way way) {
    return way == Way.SENT ? 0 : way == Way.HEARD ? 1 : 2;
  }

  /** Returns the index of a peer, adding it if necessary. Peers are few, so a scan is enough. */
  private int number(NodeId peer) {
    for (int i = 0; i < peers.size(); i++) {
      if (peers.get(i).equals(peer)) {
        return i;
      }
    }
    if (peers.size() < PEERS) {
      peers.add(peer);
    }
    return peers.size() - 1;
  }

  /** Sets the role and term that are recorded with later decisions. */
  synchronized void becomes(Role next, long inTerm) {
    role = next;
    term = inTerm;
  }

  synchronized void decided(String what) {
    decisions.add(new Kept(sequence++, new Decision(time.monotonicNanos(), role, term, what)));
    while (decisions.size() > budget.lines(DECISIONS)) {
      decisions.remove();
    }
  }

  public synchronized FlightRecord read() {
    List<Kept> all = new ArrayList<>();
    decisions.forEach(one -> all.add(new Kept(sequence - one.number(), one.line())));
    read(often, all);
    read(seldom, all);
    all.sort(Comparator.comparingInt(Kept::number).reversed());
    return new FlightRecord(
        group,
        self,
        bootId,
        time.monotonicNanos(),
        time.timeOfDayMicros(),
        all.stream().map(Kept::line).toList());
  }

  private void read(Ring ring, List<Kept> all) {
    long[] numbers = ring.numbers;
    for (int i = 0; i < ring.size(); i++) {
      int at = i * Ring.FIELDS;
      int what = (int) numbers[at + 1];
      Message message =
          new Message(
              numbers[at],
              WAYS[what & 0xff],
              peers.get(what >> 16),
              MessageHeaders.name(what >> 8 & 0xff),
              numbers[at + 2],
              numbers[at + 3],
              numbers[at + 4],
              (int) numbers[at + 5],
              numbers[at + 6]);
      all.add(new Kept(sequence - (int) (numbers[at + 1] >> 32), message));
    }
  }
}
