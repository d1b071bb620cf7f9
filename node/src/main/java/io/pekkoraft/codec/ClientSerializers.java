package io.pekkoraft.codec;

import com.esotericsoftware.kryo.kryo5.Kryo;
import com.esotericsoftware.kryo.kryo5.Serializer;
import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.Limits;
import io.pekkoraft.layout.LogValues;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientMessage.Look;
import io.pekkoraft.message.ClientMessage.Outcomes;
import io.pekkoraft.message.ClientMessage.Part;
import io.pekkoraft.message.ClientMessage.Request;
import io.pekkoraft.message.ClientMessage.Requests;
import io.pekkoraft.message.ClientMessage.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Serializers for the messages between remote clients and members. */
final class ClientSerializers {
  /**
   * The minimum size of a request: one byte each for id delta, kind, timeout and command length.
   */
  private static final int MIN_REQUEST_BYTES = 4;

  private static final Duration LONGEST = Duration.ofDays(365);

  /** The greatest index that can be encoded. No log reaches it. */
  private static final long LAST_INDEX = Limits.COUNTER_LIMIT - 1;

  private static final byte COMMAND = 0;
  private static final byte SESSION = 1;
  private static final byte LINEARIZABLE = 2;
  private static final byte LEASE = 3;
  private static final byte AT_MOST = 4;
  private static final byte LOCAL = 5;
  private static final byte NOT_BEFORE = 6;

  private ClientSerializers() {}

  /**
   * Layout: group, request count, requests, {@link Traces}, epoch. A request has its id (as a delta
   * from the previous id), kind, maximum age or minimum index (for reads that have such a bound),
   * remaining timeout, and command.
   */
  static final class OfRequests extends MessageSerializer<Requests> {
    @Override
    void write(Output output, Requests requests) {
      Fields.writeName(output, requests.group());
      Fields.writeCount(output, "requests", requests.all().size(), Limits.MAX_ENTRIES);
      long before = 0;
      for (Request request : requests.all()) {
        ForwardSerializers.writeNumber(output, request.id(), before);
        writeKind(output, request);
        Fields.writeCounter(output, "time", request.timeoutNanos());
        Fields.writeBytes(output, "command", request.command().array(), Limits.MAX_FRAME_BYTES);
        before = request.id();
      }
      Traces.write(output, requests.all(), Request::trace, requests.epoch() != 0);
      writeEpoch(output, requests.epoch());
    }

    private static void writeKind(Output output, Request request) {
      ReadConsistency consistency = request.consistency();
      if (consistency == null) {
        output.writeByte(request.kind() == LogEntry.Kind.SESSION ? SESSION : COMMAND);
      } else if (consistency instanceof ReadConsistency.AtMost atMost) {
        output.writeByte(AT_MOST);
        Fields.writeCounter(output, "age", nanos(atMost.age()));
      } else if (consistency instanceof ReadConsistency.NotBefore notBefore) {
        output.writeByte(NOT_BEFORE);
        Fields.writeCounter(output, "index", Math.min(notBefore.index(), LAST_INDEX));
      } else if (consistency instanceof ReadConsistency.Lease) {
        output.writeByte(LEASE);
      } else {
        output.writeByte(consistency instanceof ReadConsistency.Local ? LOCAL : LINEARIZABLE);
      }
    }

    /** Caps a read's maximum age at one year, which is effectively unlimited. */
    private static long nanos(Duration age) {
      return (age.compareTo(LONGEST) < 0 ? age : LONGEST).toNanos();
    }

    @Override
    Requests read(Input input) {
      String group = Fields.readName(input);
      int count = Fields.readCount(input, "requests", Limits.MAX_ENTRIES, MIN_REQUEST_BYTES);
      List<Request> requests = new ArrayList<>(count);
      long before = 0;
      for (int i = 0; i < count; i++) {
        before = ForwardSerializers.readNumber(input, before);
        requests.add(readRequest(input, before));
      }
      List<String> traces = Traces.read(input, count);
      for (int i = 0; i < traces.size(); i++) {
        Request one = requests.get(i);
        requests.set(
            i,
            new Request(
                one.id(),
                one.kind(),
                one.command(),
                one.consistency(),
                one.timeoutNanos(),
                traces.get(i)));
      }
      return new Requests(group, requests, readEpoch(input));
    }

    private static Request readRequest(Input input, long id) {
      byte kind = input.readByte();
      ReadConsistency consistency = consistency(kind, input);
      long timeoutNanos = Fields.readCounter(input, "time");
      byte[] command = Fields.readBytes(input, "command", Limits.MAX_FRAME_BYTES);
      if (kind == SESSION && SessionRequest.ofBytes(command) instanceof SessionRequest.Tick) {
        throw new MalformedBytesException("only the leader may advance the log time");
      }
      return new Request(
          id,
          kind == SESSION ? LogEntry.Kind.SESSION : LogEntry.Kind.COMMAND,
          new Bytes(command),
          consistency,
          timeoutNanos);
    }

    private static @Nullable ReadConsistency consistency(byte kind, Input input) {
      return switch (kind) {
        case COMMAND, SESSION -> null;
        case LINEARIZABLE -> ReadConsistency.linearizable();
        case LEASE -> ReadConsistency.lease();
        case AT_MOST -> ReadConsistency.atMost(Duration.ofNanos(Fields.readCounter(input, "age")));
        case LOCAL -> ReadConsistency.local();
        case NOT_BEFORE -> ReadConsistency.notBefore(Fields.readCounter(input, "index"));
        default -> throw new MalformedBytesException("unknown request kind " + kind);
      };
    }
  }

  /** Layout: group, request ids. */
  static final class OfLook extends MessageSerializer<Look> {
    @Override
    void write(Output output, Look look) {
      Fields.writeName(output, look.group());
      writeNumbers(output, look.waiting());
    }

    @Override
    Look read(Input input) {
      String group = Fields.readName(input);
      return new Look(group, readNumbers(input));
    }
  }

  /** Layout: the same as a {@code ForwardReply}, without the term. */
  static final class OfOutcomes extends Serializer<Outcomes> {
    OfOutcomes() {
      super(false, true);
    }

    @Override
    public void write(Kryo kryo, Output output, Outcomes outcomes) {
      ForwardSerializers.writeOutcomes(kryo, output, outcomes.all());
    }

    @Override
    public Outcomes read(Kryo kryo, Input input, Class<? extends Outcomes> type) {
      return new Outcomes(ForwardSerializers.readOutcomes(kryo, input));
    }
  }

  /** Layout: request id, index, length of the whole answer, offset of the part, its bytes. */
  static final class OfPart extends MessageSerializer<Part> {
    @Override
    void write(Output output, Part part) {
      Fields.writeCounter(output, "request", part.requestId());
      Fields.writeCounter(output, "index", part.index());
      Fields.writeCounter(output, "length", part.length());
      Fields.writeCounter(output, "place", part.from());
      Fields.writeBytes(output, "part", part.bytes().array(), Limits.MAX_FRAME_BYTES);
    }

    @Override
    Part read(Input input) {
      long request = Fields.readCounter(input, "request");
      long index = Fields.readCounter(input, "index");
      long length = Fields.readCounter(input, "length");
      long from = Fields.readCounter(input, "place");
      Bytes bytes = new Bytes(Fields.readBytes(input, "part", Limits.MAX_FRAME_BYTES));
      if (length > Limits.MAX_FRAME_BYTES || from + bytes.length() > length) {
        throw new MalformedBytesException(
            "invalid part: " + bytes + " at offset " + from + " of " + length + " bytes");
      }
      return new Part(request, index, (int) length, (int) from, bytes);
    }
  }

  /**
   * Layout: term, commit index, leader's address, reason why no leader is available, member count,
   * member addresses, unknown request ids, epoch, configuration. The configuration follows only an
   * epoch, behind a flag. Both are omitted if there is none.
   */
  static final class OfView extends MessageSerializer<View> {

    @Override
    void write(Output output, View view) {
      Fields.writeCounter(output, "term", view.term());
      Fields.writeCounter(output, "index", view.commitIndex());
      writeAddress(output, view.leader());
      Fields.writeReason(output, view.reason());
      Fields.writeCount(output, "members", view.members().size(), Limits.MAX_MEMBERS);
      view.members().forEach(member -> writeAddress(output, member));
      writeNumbers(output, view.unknown());
      writeEpoch(output, view.epoch());
      Configuration configuration = view.configuration();
      if (view.epoch() != 0 && configuration != null) {
        output.writeBoolean(true);
        LogValues.writeConfiguration(output, configuration);
      }
    }

    @Override
    View read(Input input) {
      long term = Fields.readCounter(input, "term");
      long index = Fields.readCounter(input, "index");
      String leader = readAddress(input);
      String reason = Fields.readReason(input);

      int count = Fields.readCount(input, "members", Limits.MAX_MEMBERS, 1);
      List<String> members = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        members.add(readAddress(input));
      }
      List<Long> unknown = readNumbers(input);
      long epoch = readEpoch(input);
      boolean hasConfiguration =
          epoch != 0
              && Fields.remaining(input) > 0
              && Fields.readBoolean(input, "has a configuration");
      Configuration configuration = hasConfiguration ? LogValues.readConfiguration(input) : null;
      return new View(term, index, leader, reason, members, unknown, epoch, configuration);
    }
  }

  /** Writes the epoch as an optional last field, which is omitted if it is 0. */
  private static void writeEpoch(Output output, long epoch) {
    if (epoch != 0) {
      output.writeLong(epoch);
    }
  }

  private static long readEpoch(Input input) {
    return Fields.remaining(input) < Long.BYTES ? 0 : input.readLong();
  }

  private static void writeAddress(Output output, String address) {
    Fields.writeText(output, "address", address, Limits.MAX_ADDRESS_BYTES);
  }

  private static String readAddress(Input input) {
    return Fields.readText(input, "address", Limits.MAX_ADDRESS_BYTES);
  }

  private static void writeNumbers(Output output, List<Long> numbers) {
    Fields.writeCount(output, "numbers", numbers.size(), Limits.MAX_ENTRIES);
    long before = 0;
    for (long number : numbers) {
      ForwardSerializers.writeNumber(output, number, before);
      before = number;
    }
  }

  private static List<Long> readNumbers(Input input) {
    int count = Fields.readCount(input, "numbers", Limits.MAX_ENTRIES, 1);
    List<Long> numbers = new ArrayList<>(count);
    long before = 0;
    for (int i = 0; i < count; i++) {
      before = ForwardSerializers.readNumber(input, before);
      numbers.add(before);
    }
    return numbers;
  }
}
