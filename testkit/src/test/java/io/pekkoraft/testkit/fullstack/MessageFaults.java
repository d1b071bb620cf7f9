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
 * Sends corrupted copies of recent messages to the members. Some copies have a header for another
 * group or process, and may also have a much higher term. The member must drop and report them.
 * Other copies have malformed bytes, which the serializer must reject.
 */
final class MessageFaults {
  private static final EnvelopeSerializer CODEC = new EnvelopeSerializer();
  private static final List<ForeignHeader> HEADERS = List.of(ForeignHeader.values());
  private static final int REMEMBERED = 32;
  private static final int MOST_AT_ONCE = 6;

  /** A short wait is enough, because mailboxes are processed without delay in virtual time. */
  private static final long HANDLED_WITHIN_NANOS = 1_000_000;

  private final FullStackFaults faults;
  private final VirtualWorld world;
  private final FullStackPlan plan;
  private final SplittableRandom random;
  private final Deque<Flight> recent = new ArrayDeque<>();

  MessageFaults(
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
    Flight original = List.copyOf(recent).get(random.nextInt(recent.size()));
    boolean both =
        plan.has(FullStackFault.FOREIGN_MESSAGE) && plan.has(FullStackFault.MALFORMED_MESSAGE);
    boolean foreign = both ? random.nextBoolean() : plan.has(FullStackFault.FOREIGN_MESSAGE);
    if (foreign && original.message() instanceof Envelope sent) {
      sendForeign(original, sent);
    } else {
      sendMalformed(original);
    }
  }

  private void sendForeign(Flight original, Envelope sent) {
    ForeignHeader header = HEADERS.get(random.nextInt(HEADERS.size()));
    if (header == ForeignHeader.NON_MEMBER && !sent.message().isOfMembersOnly()) {
      return; // a non-member may send this kind of message
    }
    long boot = random.nextLong() | 1;
    Envelope changed = random.nextBoolean() ? header.of(sent, boot) : header.later(sent, boot);
    world.fault(original.to().name(), "a foreign message, " + header);
    arrives(original, CODEC.toBinary(changed), header);
  }

  private void sendMalformed(Flight original) {
    byte[] bytes = original.parcel().bytes().clone();
    byte[] changed =
        random.nextInt(4) == 0
            ? ForeignBytes.ofOtherVersion(bytes, random)
            : ForeignBytes.malformed(bytes, random);
    world.fault(original.to().name(), "bytes that are no message");
    arrives(original, changed, null);
  }

  /**
   * @param original the message whose recipient and manifest are reused
   * @param header the kind of foreign header, or null if the bytes are malformed
   */
  private void arrives(Flight original, byte[] bytes, @Nullable ForeignHeader header) {
    MachineBoot boot = original.to().boot();
    Parcel way = original.parcel();
    // Omit the sender, so that only the member's own check of the header can reject the message.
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

  /** Returns whether the member handles messages. A failed, paused or stopping member does not. */
  private boolean takesPart(MachineBoot boot, ObservedMember member) {
    return member.boot() == boot
        && !boot.isOver()
        && !boot.isPaused()
        && !faults.isEnding(boot.machine().name())
        && member.takesPart();
  }
}
