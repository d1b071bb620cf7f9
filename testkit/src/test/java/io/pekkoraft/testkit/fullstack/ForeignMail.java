package io.pekkoraft.testkit.fullstack;

import io.pekkoraft.codec.EnvelopeSerializer;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.testkit.fault.ForeignBytes;
import io.pekkoraft.testkit.fault.ForeignHeader;
import io.pekkoraft.testkit.fullstack.process.MachineBoot;
import io.pekkoraft.testkit.fullstack.process.Parcel;
import io.pekkoraft.testkit.fullstack.recording.ObservedMember;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Puts into the mailboxes of members what no member of their group has sent to them as they are:
 * messages that were sent a moment ago, with another header, as they were or of a much later term;
 * and bytes that are no message. The former are dropped by the member, which says so; the latter
 * never come so far.
 */
final class ForeignMail {
  private static final EnvelopeSerializer CODEC = new EnvelopeSerializer();
  private static final List<ForeignHeader> HEADERS = List.of(ForeignHeader.values());
  private static final int REMEMBERED = 32;
  private static final int MOST_AT_ONCE = 6;

  /** A mailbox is read at the instant at which something is put into it. */
  private static final long HANDLED_WITHIN_NANOS = 1_000_000;

  private final FullStackFaults faults;
  private final VirtualWorld world;
  private final FullStackPlan plan;
  private final SplittableRandom random;
  private final Deque<Flight> recent = new ArrayDeque<>();

  ForeignMail(
      FullStackFaults faults, VirtualWorld world, FullStackPlan plan, SplittableRandom random) {
    this.faults = faults;
    this.world = world;
    this.plan = plan;
    this.random = random;
  }

  void begin() {
    if (plan.has(FullStackFault.FOREIGN_MESSAGE) || plan.has(FullStackFault.MALFORMED_MESSAGE)) {
      world.network().onSend(this::remember);
      next();
    }
  }

  private void remember(Flight flight) {
    if (flight.peerMessage() != null) {
      recent.addLast(flight);
      if (recent.size() > REMEMBERED) {
        recent.removeFirst();
      }
    }
  }

  private void next() {
    faults.later(
        Duration.ofMillis(random.nextLong(50, 800)),
        () -> {
          for (int more = random.nextInt(1, MOST_AT_ONCE + 1); more > 0; more--) {
            send();
          }
          next();
        });
  }

  private void send() {
    if (recent.isEmpty()) {
      return;
    }
    Flight like = List.copyOf(recent).get(random.nextInt(recent.size()));
    boolean both =
        plan.has(FullStackFault.FOREIGN_MESSAGE) && plan.has(FullStackFault.MALFORMED_MESSAGE);
    boolean foreign = both ? random.nextBoolean() : plan.has(FullStackFault.FOREIGN_MESSAGE);
    if (foreign && like.message() instanceof Envelope sent) {
      sendForeign(like, sent);
    } else {
      sendMalformed(like);
    }
  }

  private void sendForeign(Flight like, Envelope sent) {
    ForeignHeader header = HEADERS.get(random.nextInt(HEADERS.size()));
    if (header == ForeignHeader.NON_MEMBER && !sent.message().isOfMembersOnly()) {
      return; // what anybody may ask for is judged
    }
    long boot = random.nextLong() | 1;
    Envelope changed = random.nextBoolean() ? header.of(sent, boot) : header.later(sent, boot);
    world.fault(like.to().name(), "a foreign message, " + header);
    arrives(like, CODEC.toBinary(changed), header);
  }

  private void sendMalformed(Flight like) {
    byte[] bytes = like.parcel().bytes().clone();
    byte[] changed =
        random.nextInt(4) == 0
            ? ForeignBytes.ofOtherVersion(bytes, random)
            : ForeignBytes.malformed(bytes, random);
    world.fault(like.to().name(), "bytes that are no message");
    arrives(like, changed, null);
  }

  /**
   * @param like whose way it takes
   * @param header what is foreign in it; null if it is no message
   */
  private void arrives(Flight like, byte[] bytes, @Nullable ForeignHeader header) {
    MachineBoot boot = like.to().boot();
    Parcel way = like.parcel();
    // Without a sender: the process is believed, and the member itself has to see what is foreign.
    Parcel parcel = new Parcel(way.recipient(), null, way.serializerId(), way.manifest(), bytes);
    if (boot != null && !boot.isOver() && !boot.isPaused()) {
      boot.run(() -> read(boot, parcel, header));
    }
  }

  private void read(MachineBoot boot, Parcel parcel, @Nullable ForeignHeader header) {
    Object message;
    try {
      message = boot.serializer().read(parcel);
    } catch (MalformedBytesException refused) {
      if (header == null) {
        faults.count(FullStackFault.MALFORMED_MESSAGE);
      } else {
        world.problem("a foreign message cannot be read: " + header, refused);
      }
      return;
    }
    if (header == null) {
      world.violation("bytes that nobody wrote are no message", message.toString());
    } else if (message instanceof Envelope envelope) {
      deliver(boot, parcel, envelope, header);
    }
  }

  private void deliver(MachineBoot boot, Parcel parcel, Envelope envelope, ForeignHeader header) {
    ObservedMember member = boot.machine().members().stream().findFirst().orElse(null);
    if (member == null || !takesPart(boot, member)) {
      boot.serializer().deliver(parcel, envelope);
      return;
    }
    member.awaitDrop(envelope.message());
    boot.serializer().deliver(parcel, envelope);
    world.schedule(HANDLED_WITHIN_NANOS, () -> requireDrop(boot, member, envelope, header));
  }

  private void requireDrop(
      MachineBoot boot, ObservedMember member, Envelope envelope, ForeignHeader header) {
    if (member.isDropped(envelope.message())) {
      faults.count(FullStackFault.FOREIGN_MESSAGE);
    } else if (takesPart(boot, member)) {
      world.violation(
          "I29 a foreign message is dropped",
          boot.machine().name() + " took a message, " + header + ": " + envelope);
    }
  }

  /** Who does not take part, or is about to end, heeds no message. */
  private boolean takesPart(MachineBoot boot, ObservedMember member) {
    return member.boot() == boot
        && !boot.isOver()
        && !boot.isPaused()
        && !faults.isEnding(boot.machine().name())
        && member.takesPart();
  }
}
