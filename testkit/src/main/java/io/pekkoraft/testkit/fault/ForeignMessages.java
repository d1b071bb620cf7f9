package io.pekkoraft.testkit.fault;

import io.pekkoraft.codec.EnvelopeSerializer;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.Introduction;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.PeerMessage.Removed;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.rules.TermRule;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Injects messages that no running member of this group has sent. Each is a copy of a recent
 * message with a wrong header, a wrong term or corrupt bytes. Copies with a wrong header also get a
 * much higher term, so that the checks notice if a member accepts one.
 */
final class ForeignMessages {
  private static final int MESSAGES = 8;
  private static final EnvelopeSerializer CODEC = new EnvelopeSerializer();

  private ForeignMessages() {}

  /** Delivers modified copies of some recent messages to their original receivers. */
  private static @Nullable String deliver(
      World world, SplittableRandom random, Function<Envelope, @Nullable Envelope> change) {
    List<Envelope> recent = world.recent();
    String delivered = null;
    for (int i = 0; i < MESSAGES && !recent.isEmpty(); i++) {
      Envelope sent = recent.get(random.nextInt(recent.size()));
      Envelope changed = change.apply(sent);
      if (changed != null) {
        world.deliver(receiver(sent), changed);
        delivered = changed.message().getClass().getSimpleName();
      }
    }
    return delivered;
  }

  private static int receiver(Envelope envelope) {
    return envelope.header().to().value().charAt(0) - 'a';
  }

  static @Nullable String otherCluster(World world, SplittableRandom random) {
    return deliver(world, random, sent -> ForeignHeader.OTHER_CLUSTER.later(sent, 0));
  }

  /**
   * Delivers messages from a group with another name, or from a group with the same name that was
   * formed separately.
   */
  static @Nullable String otherGroup(World world, SplittableRandom random) {
    ForeignHeader other =
        random.nextBoolean() ? ForeignHeader.OTHER_FORMATION : ForeignHeader.OTHER_GROUP;
    return deliver(world, random, sent -> other.later(sent, 0));
  }

  static @Nullable String otherIncarnation(World world, SplittableRandom random) {
    return deliver(
        world,
        random,
        sent -> isMembershipNotice(sent) ? null : ForeignHeader.OTHER_INCARNATION.later(sent, 0));
  }

  /**
   * Returns whether the message tells its receiver about a membership change. This class does not
   * give such messages an unknown sender, because members accept them from any sender. They must do
   * so, because a lagging member may not know the sender yet.
   */
  private static boolean isMembershipNotice(Envelope sent) {
    return sent.message() instanceof Introduction || sent.message() instanceof Removed;
  }

  /** Delivers messages that name the wrong incarnation or the wrong boot id of their receiver. */
  static @Nullable String otherReceiver(World world, SplittableRandom random) {
    boolean otherBoot = random.nextBoolean();
    ForeignHeader other = otherBoot ? ForeignHeader.OTHER_LIFE : ForeignHeader.OTHER_RECEIVER;
    return deliver(
        world,
        random,
        sent ->
            otherBoot && sent.header().toLife() == Header.UNKNOWN_LIFE
                ? null
                : other.later(sent, 0));
  }

  /**
   * Delivers messages from a non-member. Members process vote requests from any sender, so a forged
   * one could legitimately change their term. This method therefore replaces a vote request with a
   * pre-vote request.
   */
  static @Nullable String nonMember(World world, SplittableRandom random) {
    return deliver(
        world,
        random,
        sent -> {
          if (isMembershipNotice(sent)) {
            return null;
          }
          long bootId = random.nextLong() | 1;
          long term = sent.message().term() + 1;
          return sent.message() instanceof VoteRequest
              ? ForeignHeader.NON_MEMBER.of(
                  new Envelope(sent.header(), new PreVoteRequest(term, 1, LogPosition.ZERO)),
                  bootId)
              : ForeignHeader.NON_MEMBER.later(sent, bootId);
        });
  }

  /**
   * Delivers messages with very high terms, in one of two ways. In the first, the terms exceed
   * {@code TermRule.LIMIT}, and would block the group forever if a member accepted them. In the
   * second, the terms are valid, and the messages are vote requests from a candidate with an empty
   * log.
   */
  static @Nullable String termBomb(World world, SplittableRandom random) {
    boolean absurd = random.nextBoolean();
    return deliver(
        world,
        random,
        sent -> {
          long term =
              absurd
                  ? TermRule.LIMIT + random.nextLong(Long.MAX_VALUE - TermRule.LIMIT)
                  : sent.message().term() + 1_000_000_000L;
          PeerMessage request = new VoteRequest(term, LogPosition.ZERO, PeerMessage.NO_TRANSFER);
          return term < sent.message().term()
              ? null
              : new Envelope(
                  sent.header(), absurd ? OtherTerm.copy(sent.message(), term) : request);
        });
  }

  static @Nullable String malformed(World world, SplittableRandom random) {
    return bytes(world, random, bytes -> ForeignBytes.malformed(bytes, random));
  }

  static @Nullable String wrongVersion(World world, SplittableRandom random) {
    return bytes(world, random, bytes -> ForeignBytes.ofOtherVersion(bytes, random));
  }

  private static @Nullable String bytes(
      World world, SplittableRandom random, UnaryOperator<byte[]> change) {
    List<Envelope> recent = world.recent();
    if (recent.isEmpty()) {
      return null;
    }
    for (int i = 0; i < MESSAGES; i++) {
      Envelope sent = recent.get(random.nextInt(recent.size()));
      world.deliverBytes(receiver(sent), change.apply(CODEC.toBinary(sent)));
    }
    return MESSAGES + " frames";
  }
}
