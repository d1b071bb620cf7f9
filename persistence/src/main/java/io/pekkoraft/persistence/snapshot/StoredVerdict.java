package io.pekkoraft.persistence.snapshot;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.KeyValueText;
import io.pekkoraft.persistence.file.KeyValueText.Line;
import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Records that other members have contradicted a result of this member's state machine. The record
 * is a file beside the snapshots, because it concerns the state and not the log. A state machine's
 * own store has a copy.
 *
 * @param index the entry whose result is disputed
 * @param majority the members that agreed on another result
 * @param own this member's hash at that entry, or null if it has not computed the entry
 * @param theirs the hash of the majority's result, which only 0.6.0 writes and uses
 */
@InternalApi
public record StoredVerdict(
    long index, List<NodeId> majority, @Nullable Integer own, @Nullable Integer theirs) {
  public static final String FILE = "CONTRADICTED";

  /** Stands for a damaged file. The member stays out, but no longer knows which result it was. */
  private static final StoredVerdict UNREADABLE = new StoredVerdict(1, List.of(), null, null);

  private static final KeyValueText TEXT = new KeyValueText("verdict");

  public StoredVerdict {
    majority = List.copyOf(majority);
  }

  /** Returns the verdict in a snapshot directory, or null if it has none. Blocks. */
  static @Nullable StoredVerdict read(Storage directory) throws IOException {
    try {
      List<Line> lines = TEXT.read(directory, FILE);
      return lines.isEmpty() ? null : parse(lines);
    } catch (IllegalArgumentException damaged) {
      return UNREADABLE;
    }
  }

  /** Returns the text of the file, without its checksum. */
  public byte[] toBytes() {
    return TEXT.format(lines()).getBytes(StandardCharsets.UTF_8);
  }

  /** Reads the result of {@link #toBytes}. */
  public static StoredVerdict fromBytes(byte[] bytes) {
    try {
      List<Line> lines = TEXT.parse(new String(bytes, StandardCharsets.UTF_8));
      return lines.isEmpty() ? UNREADABLE : parse(lines);
    } catch (IllegalArgumentException damaged) {
      return UNREADABLE;
    }
  }

  private static StoredVerdict parse(List<Line> lines) {
    List<NodeId> majority = new ArrayList<>();
    Integer own = null;
    Integer theirs = null;
    for (Line line : lines.subList(1, lines.size())) {
      switch (line.key()) {
        case "own" -> own = (int) line.hexValue();
        case "theirs" -> theirs = (int) line.hexValue();
        default -> majority.add(NodeId.of(line.withKey("majority").value()));
      }
    }
    return new StoredVerdict(lines.get(0).withKey("index").hexValue(), majority, own, theirs);
  }

  /** Durably replaces the verdict in a snapshot directory. Null removes it. Blocks. */
  static void write(Storage directory, @Nullable StoredVerdict verdict) throws IOException {
    if (verdict == null) {
      directory.delete(FILE);
      directory.syncDirectory();
    } else {
      TEXT.write(directory, FILE, verdict.lines());
    }
  }

  private List<Line> lines() {
    List<Line> lines = new ArrayList<>(List.of(Line.ofHex("index", index)));
    majority.forEach(member -> lines.add(new Line("majority", member.value())));
    if (own != null) {
      lines.add(Line.ofHex("own", Integer.toUnsignedLong(own)));
    }
    if (theirs != null) {
      lines.add(Line.ofHex("theirs", Integer.toUnsignedLong(theirs)));
    }
    return lines;
  }
}
