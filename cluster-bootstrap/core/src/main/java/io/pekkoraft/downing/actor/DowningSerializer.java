package io.pekkoraft.downing.actor;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.codec.FrameSerializer;
import io.pekkoraft.coordination.CoordinationLimits;
import io.pekkoraft.downing.ClusterNode;
import io.pekkoraft.downing.DowningMessage;
import io.pekkoraft.downing.DowningMessage.HandOff;
import io.pekkoraft.downing.DowningMessage.Margin;
import io.pekkoraft.downing.DowningMessage.Report;
import io.pekkoraft.downing.DowningMessage.Verdict;
import io.pekkoraft.downing.Expulsion;
import io.pekkoraft.downing.Expulsion.Cause;
import io.pekkoraft.downing.Majorities.Group;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.LogValues;
import io.pekkoraft.layout.MalformedBytesException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Serializes a {@link DowningEnvelope}. {@code docs/internals/format.md} lists the fields. */
public final class DowningSerializer extends FrameSerializer {
  private static final byte REPORT = 1;
  private static final byte VERDICT = 2;
  private static final int MAX_ADDRESS_BYTES = CoordinationLimits.MAX_SESSION_NAME_BYTES;
  private static final int MAX_TEXT_BYTES = 1024;

  /** In the order of their codes, which begin at 1. */
  private static final List<HandOff> HAND_OFFS =
      List.of(HandOff.OPEN, HandOff.OVERDUE, HandOff.COMPLETE);

  public DowningSerializer() {
    super(1_746_203_941, "downing", 'd', 1, "downing message");
  }

  @Override
  protected void write(Output output, Object value) {
    if (!(value instanceof DowningEnvelope envelope)) {
      throw notOne(value);
    }
    writeAddress(output, envelope.from());
    Fields.writeBoolean(output, envelope.relayed());
    output.writeLong(envelope.message().epoch());
    writeNode(output, envelope.message().node());
    if (envelope.message() instanceof Report report) {
      output.writeByte(REPORT);
      output.writeLong(report.sentNanos());
      Fields.writeBoolean(output, report.lacksLease());
      Fields.writeBoolean(output, report.hadOutage());
      Fields.writeBoolean(output, report.logDecides());
      Fields.writeBoolean(output, report.hasFailedMember());
      Fields.writeBoolean(output, report.resigned() != null);
      if (report.resigned() != null) {
        writeCause(output, report.resigned());
      }
      writeAll(output, report.members(), Output::writeLong);
      writeAll(output, report.departed(), DowningSerializer::writeNode);
      writeAll(output, report.unreachable(), DowningSerializer::writeNode);
      writeSupported(output);
      Fields.writeBoolean(output, report.hasStopped());
      writeAll(output, report.lost(), DowningSerializer::writeNode);
      writeAll(output, report.groups(), DowningSerializer::writeGroup);
      output.writeByte(HAND_OFFS.indexOf(report.handOff()) + 1);
      writeAll(output, report.margins(), DowningSerializer::writeMargin);
      writeAll(output, report.strangers(), DowningSerializer::writeNode);
      Fields.writeBoolean(output, report.isMostlyPaused());
    } else if (envelope.message() instanceof Verdict verdict) {
      output.writeByte(VERDICT);
      output.writeLong(verdict.echoNanos());
      Fields.writeCounter(output, "lease", verdict.leaseNanos());
      Fields.writeText(output, "refusal", verdict.refusal(), MAX_TEXT_BYTES);
      writeAll(output, verdict.expelled(), DowningSerializer::writeExpulsion);
      writeSupported(output);
      Fields.writeBoolean(output, verdict.isBarred());
      Fields.writeBoolean(output, verdict.holdsShards());
      writeAll(output, verdict.handedOff(), Output::writeLong);
      writeAll(output, verdict.strangers(), Output::writeLong);
    }
  }

  @Override
  protected Object read(Input input) {
    return new DowningEnvelope(
        readAddress(input), Fields.readBoolean(input, "relayed"), readMessage(input));
  }

  private static DowningMessage readMessage(Input input) {
    long epoch = input.readLong();
    ClusterNode node = readNode(input);
    byte type = input.readByte();
    return switch (type) {
      case REPORT -> readReport(input, node, epoch);
      case VERDICT -> readVerdict(input, node, epoch);
      default -> throw new MalformedBytesException("no downing message has the type " + type);
    };
  }

  private static Report readReport(Input input, ClusterNode node, long epoch) {
    long sentNanos = input.readLong();
    boolean lacksLease = Fields.readBoolean(input, "stopped");
    boolean hadOutage = Fields.readBoolean(input, "outage");
    boolean logDecides = Fields.readBoolean(input, "log decides");
    boolean hasFailedMember = Fields.readBoolean(input, "failed member");
    Cause resigned = Fields.readBoolean(input, "resigned") ? readCause(input) : null;
    List<Long> members = readAll(input, Input::readLong);
    List<ClusterNode> departed = readAll(input, DowningSerializer::readNode);
    List<ClusterNode> unreachable = readAll(input, DowningSerializer::readNode);
    readSupported(input);
    return new Report(
        node,
        epoch,
        sentNanos,
        lacksLease,
        hadOutage,
        logDecides,
        hasFailedMember,
        resigned,
        members,
        departed,
        unreachable,
        Fields.readBoolean(input, "has stopped"),
        readAll(input, DowningSerializer::readNode),
        readAll(input, DowningSerializer::readGroup),
        readHandOff(input),
        readAll(input, DowningSerializer::readMargin),
        readAll(input, DowningSerializer::readNode),
        Fields.readBoolean(input, "mostly paused"));
  }

  private static Verdict readVerdict(Input input, ClusterNode node, long epoch) {
    long echoNanos = input.readLong();
    long leaseNanos = Fields.readCounter(input, "lease");
    String refusal = Fields.readText(input, "refusal", MAX_TEXT_BYTES);
    List<Expulsion> expelled = readAll(input, in -> new Expulsion(readNode(in), readCause(in)));
    readSupported(input);
    boolean isBarred = Fields.readBoolean(input, "barred");
    requireSupported(!input.end());
    return new Verdict(
        node,
        epoch,
        echoNanos,
        leaseNanos,
        refusal,
        expelled,
        isBarred,
        Fields.readBoolean(input, "holds shards"),
        readAll(input, Input::readLong),
        readAll(input, Input::readLong));
  }

  /** Writes the flag without which a process of 0.6.0 would use much shorter timeouts. */
  private static void writeSupported(Output output) {
    Fields.writeBoolean(output, true);
  }

  private static void readSupported(Input input) {
    requireSupported(!input.end() && Fields.readBoolean(input, "supported"));
  }

  /**
   * Refuses a message that an unsupported release has sent or relayed, or that warns of a member of
   * such a release. That release may expel a node too early, so no lease may come of the message.
   */
  private static void requireSupported(boolean isSupported) {
    if (!isSupported) {
      throw new MalformedBytesException(
          "a process of the Cluster runs a release before 0.6.0. Upgrade all processes to 0.6.0"
              + " first, or stop them all for the upgrade");
    }
  }

  private static HandOff readHandOff(Input input) {
    int code = input.end() ? 0 : input.readByteUnsigned();
    requireSupported(code != 0);
    if (code > HAND_OFFS.size()) {
      throw new MalformedBytesException("no handoff has the code " + code);
    }
    return HAND_OFFS.get(code - 1);
  }

  private static void writeMargin(Output output, Margin margin) {
    writeNode(output, margin.node());
    Fields.writeCounter(output, "margin", margin.leftNanos());
  }

  private static Margin readMargin(Input input) {
    return new Margin(readNode(input), Fields.readCounter(input, "margin"));
  }

  private static void writeGroup(Output output, Group group) {
    LogValues.writeConfiguration(output, group.configuration());
    Fields.writeBoolean(output, group.leader() != null);
    if (group.leader() != null) {
      Fields.writeName(output, group.leader().value());
    }
  }

  private static Group readGroup(Input input) {
    return new Group(
        LogValues.readConfiguration(input),
        Fields.readBoolean(input, "leader") ? LogValues.readNode(input) : null);
  }

  private static void writeAddress(Output output, String address) {
    Fields.writeText(output, "address", address, MAX_ADDRESS_BYTES);
  }

  private static String readAddress(Input input) {
    return Fields.readText(input, "address", MAX_ADDRESS_BYTES);
  }

  private static void writeExpulsion(Output output, Expulsion expulsion) {
    writeNode(output, expulsion.node());
    writeCause(output, expulsion.cause());
  }

  private static void writeNode(Output output, ClusterNode node) {
    writeAddress(output, node.address());
    output.writeLong(node.uid());
  }

  private static ClusterNode readNode(Input input) {
    return new ClusterNode(readAddress(input), input.readLong());
  }

  private static void writeCause(Output output, Cause cause) {
    Fields.writeText(output, "cause", cause.name(), MAX_TEXT_BYTES);
  }

  private static Cause readCause(Input input) {
    return Cause.named(Fields.readText(input, "cause", MAX_TEXT_BYTES));
  }

  private static <T> void writeAll(Output output, List<T> all, BiConsumer<Output, T> one) {
    Fields.writeCounter(output, "count", all.size());
    all.forEach(element -> one.accept(output, element));
  }

  /** Reads a list without preallocating it, so that a corrupt count cannot exhaust the heap. */
  private static <T> List<T> readAll(Input input, Function<Input, T> one) {
    List<T> all = new ArrayList<>();
    for (long left = Fields.readCounter(input, "count"); left > 0; left--) {
      all.add(one.apply(input));
    }
    return List.copyOf(all);
  }
}
