package io.pekkoraft.cluster.remote;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.MembershipOutcome.Refusal;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.client.RequestQueue;
import io.pekkoraft.codec.WireConditions;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.Limits;
import io.pekkoraft.layout.LogValues;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes administration requests and replies. The first byte is the type; see
 * docs/internals/format.md.
 */
final class AdminCodec {
  /** The format version, which must be increased when an existing layout changes. */
  static final int VERSION = 1;

  private static final int MAX_GROUPS = 10_000;
  private static final int MIN_PROGRESS_BYTES = 7;
  private static final int MIN_CHANGE_BYTES = 3;

  private static final int GROUPS = 1;
  private static final int STATUS = 2;

  // Questions.
  private static final int CHANGE = 3;
  private static final int TRANSFER = 4;
  private static final int WHY = 5;

  // Answers.
  private static final int CHANGED = 3;
  private static final int NOT_CHANGED = 4;
  private static final int CHANGE_UNKNOWN = 5;
  private static final int TRANSFERRED = 6;
  private static final int NOT_LEADER = 7;
  private static final int TRANSFER_REFUSED = 8;
  private static final int TRANSFER_ABORTED = 9;
  private static final int EXPLANATION = 10;

  /** The maximum length of each list in an explanation. Real lists are much shorter. */
  private static final int MAX_LINES = 1_000;

  private AdminCodec() {}

  // --- questions

  static Bytes of(RemoteQuestion question) {
    Output output = new Output(256, -1);
    if (question instanceof RemoteQuestion.Status status) {
      output.writeByte(STATUS);
      Fields.writeName(output, status.group());
    } else if (question instanceof RemoteQuestion.Why why) {
      output.writeByte(WHY);
      Fields.writeName(output, why.group());
    } else if (question instanceof RemoteQuestion.Change change) {
      output.writeByte(CHANGE);
      Fields.writeName(output, change.group());
      writeTimeout(output, change.timeout());
      LogValues.writeConfiguration(output, change.expected());
      LogValues.writeConfiguration(output, change.wanted());
    } else if (question instanceof RemoteQuestion.Transfer transfer) {
      output.writeByte(TRANSFER);
      Fields.writeName(output, transfer.group());
      writeTimeout(output, transfer.timeout());
      writeNodeOrNone(output, transfer.to());
    } else if (question instanceof RemoteQuestion.Founding founding) {
      FormingCodec.write(output, founding);
    } else if (question instanceof RemoteQuestion.Init init) {
      FormingCodec.write(output, init);
    } else if (question instanceof RemoteQuestion.Backup step) {
      BackupCodec.write(output, step);
    } else if (question instanceof RemoteQuestion.Inventory) {
      output.writeByte(GROUPS);
      output.writeByte(BackupCodec.INVENTORY);
    } else if (question instanceof RemoteQuestion.Condition) {
      output.writeByte(GROUPS);
      output.writeByte(ConditionCodec.CONDITION);
    } else if (question instanceof RemoteQuestion.Effects effects) {
      output.writeByte(GROUPS);
      EffectsCodec.write(output, effects);
    } else {
      output.writeByte(GROUPS);
    }
    return new Bytes(output.toBytes());
  }

  /**
   * @throws MalformedBytesException for any invalid input
   */
  static RemoteQuestion question(Bytes content) {
    return read(
        content,
        input -> {
          int kind = input.readByte();
          return switch (kind) {
            case GROUPS ->
                switch (Fields.remaining(input) > 0 ? input.readByte() : GROUPS) {
                  case BackupCodec.INVENTORY -> new RemoteQuestion.Inventory();
                  case ConditionCodec.CONDITION -> new RemoteQuestion.Condition();
                  case EffectsCodec.EFFECTS -> EffectsCodec.question(input);
                  default -> new RemoteQuestion.Groups();
                };
            case BackupCodec.STEP -> BackupCodec.stepQuestion(input);
            case STATUS -> new RemoteQuestion.Status(Fields.readName(input));
            case WHY -> new RemoteQuestion.Why(Fields.readName(input));
            case FormingCodec.FOUNDING -> FormingCodec.foundingQuestion(input);
            case FormingCodec.INIT -> FormingCodec.initQuestion(input);
            case CHANGE -> {
              String group = Fields.readName(input);
              Duration timeout = readTimeout(input);
              yield new RemoteQuestion.Change(
                  group,
                  LogValues.readConfiguration(input),
                  LogValues.readConfiguration(input),
                  timeout);
            }
            case TRANSFER -> {
              String group = Fields.readName(input);
              Duration timeout = readTimeout(input);
              yield new RemoteQuestion.Transfer(group, readNodeOrNone(input), timeout);
            }
            default -> throw new MalformedBytesException("unknown request kind " + kind);
          };
        });
  }

  static void writeTimeout(Output output, Duration timeout) {
    Fields.writeCounter(output, "timeout", RequestQueue.bounded(timeout).toMillis());
  }

  static Duration readTimeout(Input input) {
    return Duration.ofMillis(Fields.readCounter(input, "timeout"));
  }

  /** Writes null as an empty name. */
  private static void writeNodeOrNone(Output output, @Nullable NodeId node) {
    Fields.writeName(output, node == null ? "" : node.value());
  }

  private static @Nullable NodeId readNodeOrNone(Input input) {
    String name = Fields.readName(input);
    return name.isEmpty() ? null : NodeId.of(name);
  }

  // --- answers

  static Bytes of(RemoteAnswer answer) {
    Output output = new Output(1024, -1);
    if (answer instanceof RemoteAnswer.Groups groups) {
      output.writeByte(GROUPS);
      Fields.writeCount(output, "groups", groups.names().size(), MAX_GROUPS);
      groups.names().forEach(name -> Fields.writeName(output, name));
      Fields.writeName(output, groups.coordination());
    } else if (answer instanceof RemoteAnswer.Status status) {
      output.writeByte(STATUS);
      writeStatus(output, status.status());
      WireConditions.write(output, status.status());
    } else if (answer instanceof RemoteAnswer.Why why) {
      output.writeByte(EXPLANATION);
      writeExplanation(output, why.explanation());
    } else if (answer instanceof RemoteAnswer.Founding founding) {
      FormingCodec.write(output, founding);
    } else if (answer instanceof RemoteAnswer.Init init) {
      FormingCodec.write(output, init);
    } else if (answer instanceof RemoteAnswer.Inventory inventory) {
      BackupCodec.write(output, inventory);
    } else if (answer instanceof RemoteAnswer.Condition condition) {
      ConditionCodec.write(output, condition);
    } else if (answer instanceof RemoteAnswer.Effects effects) {
      EffectsCodec.write(output, effects);
    } else if (answer instanceof RemoteAnswer.Backup step) {
      BackupCodec.write(output, step);
    } else if (answer instanceof RemoteAnswer.Changed changed) {
      write(output, changed.outcome());
    } else if (answer instanceof RemoteAnswer.Transferred transferred) {
      write(output, transferred.outcome());
    }
    return new Bytes(output.toBytes());
  }

  private static void write(Output output, MembershipOutcome outcome) {
    if (outcome instanceof MembershipOutcome.Changed changed) {
      output.writeByte(CHANGED);
      Fields.writeCounter(output, "index", changed.index());
      LogValues.writeConfiguration(output, changed.members());
    } else if (outcome instanceof MembershipOutcome.Refused refused) {
      output.writeByte(NOT_CHANGED);
      Fields.writeName(output, refused.why().name());
      Fields.writeReason(output, refused.explanation());
    } else {
      output.writeByte(CHANGE_UNKNOWN);
      Fields.writeReason(
          output,
          outcome instanceof MembershipOutcome.Unknown unknown
              ? unknown.reason()
              : outcome.toString());
    }
  }

  private static void write(Output output, TransferOutcome outcome) {
    if (outcome instanceof TransferOutcome.Transferred transferred) {
      output.writeByte(TRANSFERRED);
      LogValues.writeNode(output, transferred.leader());
      Fields.writeCounter(output, "term", transferred.term());
    } else if (outcome instanceof TransferOutcome.NotLeader other) {
      output.writeByte(NOT_LEADER);
      writeNodeOrNone(output, other.leader());
    } else if (outcome instanceof TransferOutcome.Refused refused) {
      output.writeByte(TRANSFER_REFUSED);
      Fields.writeReason(output, refused.reason());
    } else if (outcome instanceof TransferOutcome.Aborted aborted) {
      output.writeByte(TRANSFER_ABORTED);
      Fields.writeReason(output, aborted.reason());
    }
  }

  /**
   * @throws MalformedBytesException for any invalid input
   */
  static RemoteAnswer answer(Bytes content) {
    return read(
        content,
        input -> {
          int kind = input.readByte();
          return switch (kind) {
            case GROUPS -> readGroups(input);
            case STATUS -> new RemoteAnswer.Status(readConditions(input, readStatus(input)));
            case EXPLANATION -> new RemoteAnswer.Why(readExplanation(input));
            case FormingCodec.FOUNDING -> FormingCodec.foundingAnswer(input);
            case FormingCodec.INIT -> FormingCodec.initAnswer(input);
            case BackupCodec.INVENTORY -> BackupCodec.inventory(input);
            case BackupCodec.STEP -> BackupCodec.stepAnswer(input);
            case ConditionCodec.CONDITION -> ConditionCodec.read(input);
            case EffectsCodec.EFFECTS -> EffectsCodec.answer(input);
            case CHANGED -> {
              long index = Fields.readCounter(input, "index");
              yield new RemoteAnswer.Changed(
                  new MembershipOutcome.Changed(index, LogValues.readConfiguration(input)));
            }
            case NOT_CHANGED -> {
              Refusal why = Refusal.valueOf(Fields.readName(input));
              yield new RemoteAnswer.Changed(
                  new MembershipOutcome.Refused(why, Fields.readReason(input)));
            }
            case CHANGE_UNKNOWN ->
                new RemoteAnswer.Changed(new MembershipOutcome.Unknown(Fields.readReason(input)));
            case TRANSFERRED -> {
              NodeId leader = LogValues.readNode(input);
              yield new RemoteAnswer.Transferred(
                  new TransferOutcome.Transferred(leader, Fields.readCounter(input, "term")));
            }
            case NOT_LEADER ->
                new RemoteAnswer.Transferred(new TransferOutcome.NotLeader(readNodeOrNone(input)));
            case TRANSFER_REFUSED ->
                new RemoteAnswer.Transferred(new TransferOutcome.Refused(Fields.readReason(input)));
            case TRANSFER_ABORTED ->
                new RemoteAnswer.Transferred(new TransferOutcome.Aborted(Fields.readReason(input)));
            default -> throw new MalformedBytesException("unknown response kind " + kind);
          };
        });
  }

  private static RemoteAnswer.Groups readGroups(Input input) {
    int count = Fields.readCount(input, "groups", MAX_GROUPS, 1);
    List<String> names = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      names.add(Fields.readName(input));
    }
    return new RemoteAnswer.Groups(names, Fields.readName(input));
  }

  private static void writeExplanation(Output output, Explanation explanation) {
    writeStatus(output, explanation.status());
    writeLines(output, explanation.members());
    writeLines(output, explanation.requests());
    Fields.writeCount(output, "queues", explanation.queues().size(), MAX_LINES);
    for (Explanation.Queue queue : explanation.queues()) {
      Fields.writeName(output, queue.name());
      Fields.writeCounter(output, "holds", Math.max(0, queue.holds()));
      Fields.writeCounter(output, "limit", queue.limit());
    }
    writeChanges(output, explanation.votes());
    writeChanges(output, explanation.changes());
    WireConditions.write(output, explanation.status());
  }

  private static Explanation readExplanation(Input input) {
    RaftStatus status = readStatus(input);
    List<String> members = readLines(input);
    List<String> requests = readLines(input);
    List<Explanation.Queue> queues = readQueues(input);
    List<Explanation.Change> votes = readChanges(input);
    List<Explanation.Change> changes = readChanges(input);
    return new Explanation(
        readConditions(input, status), members, requests, queues, votes, changes);
  }

  private static List<Explanation.Queue> readQueues(Input input) {
    int count = Fields.readCount(input, "queues", MAX_LINES, MIN_CHANGE_BYTES);
    List<Explanation.Queue> queues = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      queues.add(
          new Explanation.Queue(
              Fields.readName(input),
              Fields.readCounter(input, "holds"),
              Fields.readCounter(input, "limit")));
    }
    return queues;
  }

  private static void writeLines(Output output, List<String> lines) {
    Fields.writeCount(output, "lines", lines.size(), MAX_LINES);
    lines.forEach(line -> Fields.writeReason(output, line));
  }

  private static List<String> readLines(Input input) {
    int count = Fields.readCount(input, "lines", MAX_LINES, 1);
    List<String> lines = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      lines.add(Fields.readReason(input));
    }
    return lines;
  }

  private static void writeChanges(Output output, List<Explanation.Change> changes) {
    Fields.writeCount(output, "changes", changes.size(), MAX_LINES);
    for (Explanation.Change change : changes) {
      Fields.writeCounter(output, "ago", Math.max(0, change.ago().toMillis()));
      Fields.writeCounter(output, "times", change.times());
      Fields.writeReason(output, change.what());
    }
  }

  private static List<Explanation.Change> readChanges(Input input) {
    int count = Fields.readCount(input, "changes", MAX_LINES, MIN_CHANGE_BYTES);
    List<Explanation.Change> changes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      changes.add(
          new Explanation.Change(
              Duration.ofMillis(Fields.readCounter(input, "ago")),
              (int) Math.min(Integer.MAX_VALUE, Fields.readCounter(input, "times")),
              Fields.readReason(input)));
    }
    return changes;
  }

  private static void writeStatus(Output output, RaftStatus status) {
    LogValues.writeGroup(output, status.group());
    LogValues.writeNode(output, status.node());
    Fields.writeName(output, status.role().name());
    Fields.writeCounter(output, "term", status.term());
    writeNodeOrNone(output, status.leader());
    Fields.writeCounter(output, "commit index", status.commitIndex());
    Fields.writeCounter(output, "applied index", status.appliedIndex());
    Fields.writeCounter(output, "durable index", status.durableIndex());
    Fields.writeCounter(output, "last index", status.lastIndex());
    Fields.writeCounter(output, "first index", status.firstIndex());
    Fields.writeCounter(output, "snapshot index", status.snapshotIndex());
    LogValues.writeConfiguration(output, status.configuration());
    Fields.writeReason(output, WireConditions.reason(status));
    StoppedApplying stopped = status.stopped();
    Fields.writeBoolean(output, stopped != null);
    if (stopped != null) {
      Fields.writeCounter(output, "index", stopped.index());
      output.writeLong(stopped.chainHash());
      Fields.writeReason(output, stopped.cause());
      Fields.writeReason(output, stopped.remedy());
    }
    Fields.writeCount(output, "members", status.progress().size(), Limits.MAX_MEMBERS);
    for (MemberProgress progress : status.progress()) {
      LogValues.writeNode(output, progress.member());
      Fields.writeBoolean(output, progress.answers());
      Fields.writeCounter(output, "lacks", progress.lacks());
      Fields.writeCounter(output, "snapshot bytes", progress.snapshotBytes());
      Fields.writeVersion(output, progress.version());
      Fields.writeCounter(output, "difference", progress.differsAt());
      Fields.writeCounter(output, "silence", Math.max(0, progress.silence().toNanos()));
    }
    Fields.writeReason(output, status.autopilot());
    Fields.writeBoolean(output, status.removed());
    Duration age = status.age();
    Fields.writeBoolean(output, age != null);
    if (age != null) {
      Fields.writeCounter(output, "age", Math.max(0, age.toNanos()));
    }
    Fields.writeVersion(output, status.version());
  }

  /** Reads a status without its conditions, which are at the end of the answer. */
  private static RaftStatus readStatus(Input input) {
    GroupIdentity group = LogValues.readGroup(input);
    NodeId node = LogValues.readNode(input);
    Role role = Role.valueOf(Fields.readName(input));
    long term = Fields.readCounter(input, "term");
    NodeId leader = readNodeOrNone(input);
    long commitIndex = Fields.readCounter(input, "commit index");
    long appliedIndex = Fields.readCounter(input, "applied index");
    long durableIndex = Fields.readCounter(input, "durable index");
    long lastIndex = Fields.readCounter(input, "last index");
    long firstIndex = Fields.readCounter(input, "first index");
    long snapshotIndex = Fields.readCounter(input, "snapshot index");
    Configuration configuration = LogValues.readConfiguration(input);
    String reason = Fields.readReason(input);
    return new RaftStatus(
        group,
        node,
        role,
        term,
        leader,
        commitIndex,
        appliedIndex,
        durableIndex,
        lastIndex,
        firstIndex,
        snapshotIndex,
        configuration,
        reason,
        Fields.readBoolean(input, "stopped") ? readStopped(input) : null,
        readProgress(input),
        Fields.readReason(input),
        Fields.readBoolean(input, "removed"),
        readAge(input),
        Fields.readVersion(input),
        /* conditions= */ Set.of());
  }

  /** Reads the last field of an answer, and returns the status with those conditions. */
  private static RaftStatus readConditions(Input input, RaftStatus status) {
    return new RaftStatus(
        status.group(),
        status.node(),
        status.role(),
        status.term(),
        status.leader(),
        status.commitIndex(),
        status.appliedIndex(),
        status.durableIndex(),
        status.lastIndex(),
        status.firstIndex(),
        status.snapshotIndex(),
        status.configuration(),
        status.reason(),
        status.stopped(),
        status.progress(),
        status.autopilot(),
        status.removed(),
        status.age(),
        status.version(),
        WireConditions.read(input, status.reason()));
  }

  private static @Nullable Duration readAge(Input input) {
    return Fields.readBoolean(input, "age")
        ? Duration.ofNanos(Fields.readCounter(input, "age"))
        : null;
  }

  private static StoppedApplying readStopped(Input input) {
    return new StoppedApplying(
        Fields.readCounter(input, "index"),
        input.readLong(),
        Fields.readReason(input),
        Fields.readReason(input));
  }

  private static List<MemberProgress> readProgress(Input input) {
    int count = Fields.readCount(input, "members", Limits.MAX_MEMBERS, MIN_PROGRESS_BYTES);
    List<MemberProgress> all = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      all.add(
          new MemberProgress(
              LogValues.readNode(input),
              Fields.readBoolean(input, "answers"),
              Fields.readCounter(input, "lacks"),
              Fields.readCounter(input, "snapshot bytes"),
              Fields.readVersion(input),
              Fields.readCounter(input, "difference"),
              Duration.ofNanos(Fields.readCounter(input, "silence"))));
    }
    return all;
  }

  private static <T> T read(Bytes content, Function<Input, T> reader) {
    try {
      Input input = new Input(content.array());
      return reader.apply(input); // ignores trailing bytes, which a later release may add
    } catch (MalformedBytesException malformed) {
      throw malformed;
    } catch (RuntimeException malformed) {
      throw new MalformedBytesException(
          "neither a request nor a response: " + malformed.getMessage(), malformed);
    }
  }
}
