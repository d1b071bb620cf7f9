package io.pekkoraft.machine;

import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The log position and the protocol state (sessions, timers, effects and log time) of a state
 * machine that has its own store. They are committed to that store in the same transaction as the
 * application's data.
 *
 * @param index the last entry that the state includes
 * @param hash chain hash of that entry
 * @param verdict the verdict against a result that the state includes, or null if there is none
 */
public record StatePosition(
    GroupIdentity group,
    long index,
    long hash,
    ProtocolState own,
    @Nullable StoredVerdict verdict) {
  private static final int VERSION = 1;

  /** Returns the position of an empty store. */
  static StatePosition before(GroupIdentity group) {
    return new StatePosition(group, 0, ChainHash.EMPTY, new ProtocolState(), null);
  }

  byte[] toBytes() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream((int) own.sessions().bytes());
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeInt(VERSION);
    out.writeUTF(group.cluster());
    out.writeUTF(group.group());
    out.writeLong(group.incarnation());
    out.writeLong(index);
    out.writeLong(hash);
    SessionSnapshot.write(
        own, out, rest -> rest.write(verdict == null ? new byte[0] : verdict.toBytes()));
    return bytes.toByteArray();
  }

  /**
   * @throws IOException if the bytes are not a valid position
   */
  public static StatePosition read(byte[] bytes) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
    int version = in.readInt();
    if (version != VERSION) {
      throw new IOException(
          "the position in the state machine's store has format version %d, this library reads %d"
              .formatted(version, VERSION));
    }
    GroupIdentity group;
    try {
      group = new GroupIdentity(in.readUTF(), in.readUTF(), in.readLong());
    } catch (IllegalArgumentException wrong) {
      throw new IOException("the state machine's store returned an invalid position", wrong);
    }
    long index = in.readLong();
    long hash = in.readLong();
    SessionSnapshot.Parts parts = SessionSnapshot.read(in);
    byte[] rest = parts.state().readAllBytes();
    return new StatePosition(
        group, index, hash, parts.own(), rest.length == 0 ? null : StoredVerdict.fromBytes(rest));
  }

  /** Returns whether this position is after the snapshot, or at its index with the same hash. */
  boolean reaches(long snapshotIndex, long snapshotHash) {
    return index > snapshotIndex || (index == snapshotIndex && hash == snapshotHash);
  }
}
