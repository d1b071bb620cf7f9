package io.pekkoraft.layout;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import java.util.ArrayList;
import java.util.List;

/**
 * The binary layout of the log's values, such as positions, configurations and snapshot
 * descriptors. A counter is a variable-length integer that is not negative; see {@link Fields}.
 */
public final class LogValues {
  private static final int MIN_MEMBER_BYTES = 11;

  /**
   * The first byte of a configuration in the extended layout; see {@link #writeConfiguration}. The
   * short layout begins with the number of voters instead, which is never 0.
   */
  private static final int EXTENDED_LAYOUT = 0;

  // Bit flags of a member.
  private static final int WITNESS = 1;

  private static final int ONLY_LEARNS = 2;

  private LogValues() {}

  /** Writes the node's name. */
  public static void writeNode(Output output, NodeId node) {
    Fields.writeName(output, node.value());
  }

  public static NodeId readNode(Input input) {
    return NodeId.of(Fields.readName(input));
  }

  /** Writes the cluster name, the group name and the incarnation (8 bytes). */
  public static void writeGroup(Output output, GroupIdentity group) {
    Fields.writeName(output, group.cluster());
    Fields.writeName(output, group.group());
    output.writeLong(group.incarnation());
  }

  public static GroupIdentity readGroup(Input input) {
    return new GroupIdentity(Fields.readName(input), Fields.readName(input), input.readLong());
  }

  /** Writes the term and then the index, each as a counter. */
  public static void writePosition(Output output, LogPosition position) {
    Fields.writeCounter(output, "term", position.term());
    Fields.writeCounter(output, "index", position.index());
  }

  public static LogPosition readPosition(Input input) {
    long term = Fields.readCounter(input, "term");
    return new LogPosition(term, Fields.readCounter(input, "index"));
  }

  /**
   * Writes a configuration in one of two layouts. The short layout is just the list of voters, and
   * is used if there are no witnesses, learners or old voters. The extended layout is a zero byte
   * and three lists: voters, old voters, learners. A list is a count followed by each member's
   * name, incarnation (8 bytes) and address. The extended layout adds a flags byte to each member:
   * 1 for a witness, 2 for a permanent learner.
   */
  public static void writeConfiguration(Output output, Configuration configuration) {
    if (!hasOnlyFullVoters(configuration)) {
      output.writeByte(EXTENDED_LAYOUT);
      writeMembers(output, configuration.voters(), true);
      writeMembers(output, configuration.outgoing(), true);
      writeMembers(output, configuration.learners(), true);
    } else {
      writeMembers(output, configuration.voters(), false);
    }
  }

  /** Returns whether the short layout, which every format version supports, is sufficient. */
  public static boolean hasOnlyFullVoters(Configuration configuration) {
    return configuration.outgoing().isEmpty()
        && configuration.learners().isEmpty()
        && configuration.voters().stream().noneMatch(Member::witness);
  }

  private static void writeMembers(Output output, List<Member> members, boolean withFlags) {
    Fields.writeCount(output, "members", members.size(), Limits.MAX_MEMBERS);
    for (Member member : members) {
      Fields.writeName(output, member.id().value());
      output.writeLong(member.incarnation());
      Fields.writeText(output, "address", member.address(), Limits.MAX_ADDRESS_BYTES);
      if (withFlags) {
        output.writeByte(
            (member.witness() ? WITNESS : 0) | (member.onlyLearns() ? ONLY_LEARNS : 0));
      }
    }
  }

  public static Configuration readConfiguration(Input input) {
    List<Member> voters = readMembers(input, false);
    return voters.isEmpty()
        ? new Configuration(
            readMembers(input, true), readMembers(input, true), readMembers(input, true))
        : new Configuration(voters);
  }

  private static List<Member> readMembers(Input input, boolean withFlags) {
    int count = Fields.readCount(input, "members", Limits.MAX_MEMBERS, MIN_MEMBER_BYTES);
    List<Member> members = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      NodeId id = readNode(input);
      long incarnation = input.readLong();
      // Each group keeps several configurations, and all groups of a process name few addresses.
      String address = Fields.readText(input, "address", Limits.MAX_ADDRESS_BYTES).intern();
      int flags = withFlags ? input.readByte() : 0;
      if ((flags & ~(WITNESS | ONLY_LEARNS)) != 0) {
        throw new MalformedBytesException("a member has unknown flags: " + flags);
      }
      members.add(
          new Member(id, incarnation, address, (flags & WITNESS) != 0, (flags & ONLY_LEARNS) != 0));
    }
    return members;
  }

  /**
   * Writes a snapshot's position, chain hash (8 bytes), configuration, file name, size in bytes (a
   * counter) and content hash.
   */
  public static void writeSnapshot(Output output, SnapshotDescriptor snapshot) {
    writePosition(output, snapshot.position());
    output.writeLong(snapshot.chainHash());
    writeConfiguration(output, snapshot.configuration());
    Fields.writeText(output, "file name", snapshot.file(), Limits.MAX_FILE_NAME_BYTES);
    Fields.writeCounter(output, "snapshot length", snapshot.length());
    Fields.writeText(output, "content hash", snapshot.contentHash(), Limits.MAX_CONTENT_HASH_BYTES);
  }

  public static SnapshotDescriptor readSnapshot(Input input) {
    LogPosition position = readPosition(input);
    long chainHash = input.readLong();
    Configuration configuration = readConfiguration(input);
    String file = Fields.readText(input, "file name", Limits.MAX_FILE_NAME_BYTES);
    long length = Fields.readCounter(input, "snapshot length");
    String contentHash = Fields.readText(input, "content hash", Limits.MAX_CONTENT_HASH_BYTES);
    return new SnapshotDescriptor(position, chainHash, configuration, file, length, contentHash);
  }
}
