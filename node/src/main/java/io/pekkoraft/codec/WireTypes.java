package io.pekkoraft.codec;

import com.esotericsoftware.kryo.kryo5.Kryo;
import com.esotericsoftware.kryo.kryo5.Registration;
import com.esotericsoftware.kryo.kryo5.Serializer;
import com.esotericsoftware.kryo.kryo5.io.Input;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.message.ClientMessage;
import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.FlushNotice;
import io.pekkoraft.message.LogEndReport;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.Outvoted;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.Sleep;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.message.SnapshotWanted;
import io.pekkoraft.message.WakeUp;
import org.jspecify.annotations.Nullable;

/**
 * The fixed list of types that can be sent, with their ids and serializers. The ids are part of the
 * wire format and must never be reused. Unknown ids and types given by name are rejected.
 */
final class WireTypes {

  private WireTypes() {}

  /** Returns a Kryo instance that knows only these types. The instance is not thread-safe. */
  static Kryo newKryo() {
    ClosedClassResolver resolver = new ClosedClassResolver();
    Kryo kryo = new Kryo(resolver, null);
    kryo.setRegistrationRequired(true);
    kryo.setReferences(false);
    kryo.setMaxDepth(4);

    register(kryo, 10, Envelope.class, new EnvelopeLayout());

    register(
        kryo, 16, PeerMessage.PreVoteRequest.class, new ElectionSerializers.OfPreVoteRequest());
    register(kryo, 17, PeerMessage.PreVoteReply.class, new ElectionSerializers.OfPreVoteReply());
    register(kryo, 18, PeerMessage.VoteRequest.class, new ElectionSerializers.OfVoteRequest());
    register(kryo, 19, PeerMessage.VoteReply.class, new ElectionSerializers.OfVoteReply());
    register(kryo, 20, PeerMessage.OtherLife.class, new ElectionSerializers.OfOtherLife());
    register(kryo, 21, PeerMessage.TimeoutNow.class, new ElectionSerializers.OfTimeoutNow());

    register(
        kryo, 22, PeerMessage.LivesHeard.class, new DuplicateProcessSerializers.OfLivesHeard());
    register(kryo, 23, PeerMessage.StillHere.class, new DuplicateProcessSerializers.OfStillHere());

    register(kryo, 24, PeerMessage.Heartbeat.class, new ReplicationSerializers.OfHeartbeat());
    register(
        kryo, 25, PeerMessage.HeartbeatReply.class, new ReplicationSerializers.OfHeartbeatReply());
    register(
        kryo, 26, PeerMessage.AppendEntries.class, new ReplicationSerializers.OfAppendEntries());
    register(kryo, 27, PeerMessage.AppendReply.class, new ReplicationSerializers.OfAppendReply());

    register(kryo, 28, PeerMessage.Acknowledged.class, new ReplicationSerializers.OfAcknowledged());

    register(kryo, 29, PeerMessage.Removed.class, new ElectionSerializers.OfRemoved());

    register(kryo, 30, PeerMessage.Introduction.class, new ElectionSerializers.OfIntroduction());

    register(kryo, 31, LogEndReport.class, new ReplicationSerializers.OfLogEnd());

    register(kryo, 32, PeerMessage.InstallSnapshot.class, new SnapshotSerializers.OfInstall());
    register(
        kryo, 33, PeerMessage.InstallSnapshotReply.class, new SnapshotSerializers.OfInstallReply());
    register(kryo, 34, FetchSnapshot.class, new SnapshotSerializers.OfFetch());
    register(kryo, 35, SnapshotWanted.class, new SnapshotSerializers.OfWanted());
    register(kryo, 36, SnapshotPart.class, new SnapshotSerializers.OfPart());

    register(kryo, 40, PeerMessage.ForwardProposal.class, new ForwardSerializers.OfProposal());
    register(kryo, 41, PeerMessage.ForwardReply.class, new ForwardSerializers.OfReply());

    register(kryo, 42, PeerMessage.ReadIndexRequest.class, new ReadSerializers.OfRequest());
    register(kryo, 43, PeerMessage.ReadIndexReply.class, new ReadSerializers.OfReply());

    register(kryo, 44, Sleep.class, new SleepSerializers.OfSleep());
    register(kryo, 45, WakeUp.class, new SleepSerializers.OfWakeUp());
    register(kryo, 46, FlushNotice.class, new ReplicationSerializers.OfFlushNotice());
    register(kryo, 47, Outvoted.class, new ReplicationSerializers.OfOutvoted());

    register(kryo, 48, Outcome.Committed.class, new OutcomeSerializers.OfCommitted());
    register(kryo, 49, Outcome.NotLeader.class, new OutcomeSerializers.OfNotLeader());
    register(kryo, 50, Outcome.NoLeader.class, new OutcomeSerializers.OfNoLeader());
    register(kryo, 51, Outcome.Overloaded.class, new OutcomeSerializers.OfOverloaded());
    register(kryo, 52, Outcome.Indeterminate.class, new OutcomeSerializers.OfIndeterminate());
    register(kryo, 53, Outcome.Rejected.class, new OutcomeSerializers.OfRejected());
    register(kryo, 54, Outcome.TooLarge.class, new OutcomeSerializers.OfTooLarge());
    register(kryo, 55, Outcome.MemberFailed.class, new OutcomeSerializers.OfMemberFailed());
    register(kryo, 56, Outcome.TimedOut.class, new OutcomeSerializers.OfTimedOut());

    register(kryo, 64, ClientMessage.Requests.class, new ClientSerializers.OfRequests());
    register(kryo, 65, ClientMessage.Look.class, new ClientSerializers.OfLook());
    register(kryo, 66, ClientMessage.Outcomes.class, new ClientSerializers.OfOutcomes());
    register(kryo, 67, ClientMessage.Part.class, new ClientSerializers.OfPart());
    register(kryo, 68, ClientMessage.View.class, new ClientSerializers.OfView());

    resolver.close();
    return kryo;
  }

  /** Registers a type. All types are records, so no subclass can be sent in place of one. */
  private static <T> void register(Kryo kryo, int id, Class<T> type, Serializer<T> serializer) {
    if (id < ClosedClassResolver.FIRST_ID || kryo.getRegistration(id) != null) {
      throw new IllegalStateException("the number " + id + " cannot be given to " + type.getName());
    }
    kryo.register(type, serializer, id);
  }

  /**
   * Reads a type id, and then a value of that type.
   *
   * @param base the required supertype
   * @throws MalformedBytesException if the value has another type
   */
  static <T> T read(Kryo kryo, Input input, Class<T> base) {
    Registration registration = kryo.readClass(input);
    if (registration == null || !base.isAssignableFrom(registration.getType())) {
      throw new MalformedBytesException(
          "expected a " + base.getSimpleName() + ", found the type number " + number(registration));
    }
    Class<?> type = registration.getType();
    return base.cast(kryo.readObject(input, type, registration.getSerializer()));
  }

  private static String number(@Nullable Registration registration) {
    return registration == null ? "for null" : String.valueOf(registration.getId());
  }
}
