package io.pekkoraft.cluster.formation;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.cluster.formation.FormationEvent.Formed;
import io.pekkoraft.cluster.formation.FormationEvent.Joined;
import io.pekkoraft.cluster.formation.FormationEvent.Joins;
import io.pekkoraft.cluster.formation.FormationEvent.Promised;
import io.pekkoraft.cluster.formation.FormationEvent.Started;
import io.pekkoraft.cluster.formation.FormationState.Step;
import io.pekkoraft.cluster.formation.MemberList.Entry;
import io.pekkoraft.codec.FrameSerializer;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.Frame;
import io.pekkoraft.layout.Limits;
import io.pekkoraft.layout.LogValues;
import io.pekkoraft.layout.MalformedBytesException;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * Serializes {@link FormationMessage}s and {@link FormationEvent}s. Each is a {@link Frame} with
 * magic {@code 'F'} and version 1, whose body starts with a type byte. The serializer's identifier
 * and manifest are stored in journals, and must never change.
 */
@InternalApi
public final class FormationSerializer extends FrameSerializer {

  private static final byte STATEMENT = 1;
  private static final byte PROMISED = 2;
  private static final byte FORMED = 3;
  private static final byte STARTED = 4;
  private static final byte JOINS = 5;
  private static final byte JOINED = 6;
  private static final byte MEMBERS_REQUEST = 7;
  private static final byte MEMBERS_REPLY = 8;
  private static final byte JOIN_ANSWER = 9;
  private static final byte JOINS_TO_LEARN = 10;
  private static final byte JOINS_AGAIN = 11;

  public FormationSerializer() {
    super(1_746_203_917, "formation", 'F', 1, "formation record");
  }

  @Override
  protected void write(Output output, Object value) {
    if (value instanceof Statement statement) {
      output.writeByte(STATEMENT);
      writeStatement(output, statement);
    } else if (value instanceof Promised promised) {
      output.writeByte(PROMISED);
      writeProposal(output, promised.proposal());
    } else if (value instanceof Formed formed) {
      output.writeByte(FORMED);
      writeProposal(output, formed.proposal());
    } else if (value instanceof Started) {
      output.writeByte(STARTED);
    } else if (value instanceof Joins joins) {
      output.writeByte(
          switch (joins.as()) {
            case LEARNS -> JOINS_TO_LEARN;
            case RETURNS -> JOINS_AGAIN;
            default -> JOINS;
          });
      writeProposal(output, joins.proposal());
    } else if (value instanceof Joined) {
      output.writeByte(JOINED);
    } else if (value instanceof MembersRequest request) {
      output.writeByte(MEMBERS_REQUEST);
      writeIdentity(output, request.asker());
      Fields.writeText(output, "address", request.address(), Limits.MAX_ADDRESS_BYTES);
      Fields.writeBoolean(output, request.joins());
      Fields.writeBoolean(output, request.learns());
      Fields.writeBoolean(output, request.returns());
      Fields.writeBoolean(output, request.witness());
    } else if (value instanceof MembersReply reply) {
      output.writeByte(MEMBERS_REPLY);
      writeIdentity(output, reply.teller());
      writeProposal(output, reply.proposal());
      LogValues.writeConfiguration(output, reply.members());
      Fields.writeBoolean(output, reply.awaited());
    } else if (value instanceof JoinAnswer answer) {
      output.writeByte(JOIN_ANSWER);
      writeIdentity(output, answer.teller());
      output.writeLong(answer.incarnation());
      Fields.writeReason(output, answer.answer());
      Fields.writeBoolean(output, answer.isFinal());
    } else {
      throw notOne(value);
    }
  }

  @Override
  protected Object read(Input input) {
    byte type = input.readByte();
    return switch (type) {
      case STATEMENT -> readStatement(input);
      case PROMISED -> new Promised(readProposal(input));
      case FORMED -> new Formed(readProposal(input));
      case STARTED -> new Started();
      case JOINS -> new Joins(readProposal(input), Step.JOINS);
      case JOINS_TO_LEARN -> new Joins(readProposal(input), Step.LEARNS);
      case JOINS_AGAIN -> new Joins(readProposal(input), Step.RETURNS);
      case JOINED -> new Joined();
      case MEMBERS_REQUEST ->
          new MembersRequest(
              readIdentity(input),
              Fields.readText(input, "address", Limits.MAX_ADDRESS_BYTES),
              Fields.readBoolean(input, "joins"),
              Fields.readBoolean(input, "learns"),
              Fields.readBoolean(input, "returns"),
              Fields.readBoolean(input, "witness"));
      case MEMBERS_REPLY ->
          new MembersReply(
              readIdentity(input),
              readProposal(input),
              LogValues.readConfiguration(input),
              Fields.readBoolean(input, "awaited"));
      case JOIN_ANSWER ->
          new JoinAnswer(
              readIdentity(input),
              input.readLong(),
              Fields.readReason(input),
              Fields.readBoolean(input, "final"));
      default -> throw new MalformedBytesException("no formation record has the type " + type);
    };
  }

  /** Layout: identity, address, list, step (1 byte), proposal (unless NEW), question (1 byte). */
  private static void writeStatement(Output output, Statement statement) {
    writeIdentity(output, statement.sender());
    Fields.writeText(output, "address", statement.address(), Limits.MAX_ADDRESS_BYTES);
    List<Entry> entries = statement.list().entries();
    if (entries.size() > Limits.MAX_MEMBERS) {
      throw new MalformedBytesException(entries.size() + " members are too many");
    }
    output.writeByte(entries.size());
    for (Entry entry : entries) {
      LogValues.writeNode(output, entry.id());
      Fields.writeText(output, "address", entry.address(), Limits.MAX_ADDRESS_BYTES);
      Fields.writeBoolean(output, entry.witness());
    }
    output.writeByte(statement.step().code());
    Proposal proposal = statement.state().proposal();
    if (proposal != null) {
      writeProposal(output, proposal);
    }
    Fields.writeBoolean(output, statement.question());
  }

  private static Statement readStatement(Input input) {
    Identity sender = readIdentity(input);
    String address = Fields.readText(input, "address", Limits.MAX_ADDRESS_BYTES);
    int count = input.readByte() & 0xFF;
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      entries.add(
          new Entry(
              LogValues.readNode(input),
              Fields.readText(input, "address", Limits.MAX_ADDRESS_BYTES),
              Fields.readBoolean(input, "witness")));
    }
    Step step = Step.of(input.readByte());
    FormationState state =
        step == Step.NEW ? FormationState.INITIAL : new FormationState(step, readProposal(input));
    return new Statement(
        sender, address, new MemberList(entries), state, Fields.readBoolean(input, "question"));
  }

  /** Layout: cluster, group, node, incarnation (8 bytes). */
  private static void writeIdentity(Output output, Identity identity) {
    Fields.writeName(output, identity.cluster());
    Fields.writeName(output, identity.group());
    LogValues.writeNode(output, identity.node());
    output.writeLong(identity.incarnation());
  }

  private static Identity readIdentity(Input input) {
    return new Identity(
        Fields.readName(input),
        Fields.readName(input),
        LogValues.readNode(input),
        input.readLong());
  }

  private static void writeProposal(Output output, Proposal proposal) {
    LogValues.writeGroup(output, proposal.group());
    LogValues.writeConfiguration(output, proposal.configuration());
  }

  private static Proposal readProposal(Input input) {
    return new Proposal(LogValues.readGroup(input), LogValues.readConfiguration(input));
  }
}
