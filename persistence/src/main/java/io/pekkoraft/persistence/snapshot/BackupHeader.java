package io.pekkoraft.persistence.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.persistence.file.DurableText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;

/**
 * The text header of a backup, which describes the state that follows it:
 *
 * <pre>
 * pekko-raft backup, format 1
 * cluster = demo
 * group = kv
 * incarnation = 5f3c1d0a77e2b941
 * index = 1234
 * term = 3
 * chain-hash = 0a77e2b9415f3c1d
 * time = 2026-01-31T02:00:00Z
 * length = 1048576
 * sha-256 = 9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
 * crc32c = 01234567
 * </pre>
 *
 * @param group the group that was backed up
 * @param last the last entry that the state includes
 * @param chainHash the chain hash of that entry
 * @param time when the backup was requested, or {@link #STALE}
 * @param length the size of the state in bytes
 * @param contentHash the SHA-256 of the state, in hexadecimal
 */
public record BackupHeader(
    GroupIdentity group,
    LogPosition last,
    long chainHash,
    Instant time,
    long length,
    String contentHash) {
  /**
   * The placeholder for {@code time} if no majority has confirmed that the backup is up to date.
   */
  public static final Instant STALE = Instant.EPOCH;

  private static final String HEAD = "pekko-raft backup, format ";
  private static final String FORMAT = "1";
  private static final String FORMAT_WITH_LIST = "2";
  static final int MAX_BYTES = 4096;
  private static final List<String> KEYS =
      List.of(
          "cluster",
          "group",
          "incarnation",
          "index",
          "term",
          "chain-hash",
          "time",
          "length",
          "sha-256");
  private static final int HEX = 16;

  public static BackupHeader of(GroupIdentity group, SnapshotDescriptor snapshot, Instant time) {
    return new BackupHeader(
        group,
        snapshot.position(),
        snapshot.chainHash(),
        time,
        snapshot.length(),
        snapshot.contentHash());
  }

  /** Returns the time, or a warning if the backup may lack confirmed writes. */
  public String when() {
    return time.equals(STALE) ? "an unknown time (possibly stale)" : time.toString();
  }

  boolean hasList() {
    return FileList.isList(contentHash);
  }

  /** Reads the list of files that follows this header. */
  FileList readList(InputStream in, String name) throws IOException {
    return FileList.read(in, length, contentHash, name);
  }

  byte[] toBytes() {
    List<String> values =
        List.of(
            group.cluster(),
            group.group(),
            String.format("%016x", group.incarnation()),
            Long.toString(last.index()),
            Long.toString(last.term()),
            String.format("%016x", chainHash),
            time.toString(),
            Long.toString(length),
            contentHash);
    StringBuilder text = new StringBuilder(HEAD + (hasList() ? FORMAT_WITH_LIST : FORMAT) + "\n");
    for (int i = 0; i < KEYS.size(); i++) {
      text.append(KEYS.get(i)).append(" = ").append(values.get(i)).append('\n');
    }
    return DurableText.withChecksum(text.toString()).getBytes(UTF_8);
  }

  /**
   * Reads a header, and leaves the stream at the first byte of the state.
   *
   * @param name the file name, for error messages
   * @throws SnapshotDamagedException if the header is invalid
   */
  static BackupHeader read(InputStream in, String name) throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    text.write(in.readNBytes(HEAD.length()));
    if (!text.toString(UTF_8).equals(HEAD)) {
      throw new SnapshotDamagedException(name + " is not a backup file");
    }
    boolean isLast;
    do {
      String line = readLine(in, MAX_BYTES - text.size());
      text.write(line.getBytes(UTF_8));
      isLast = line.startsWith(DurableText.CHECKSUM) || !line.endsWith("\n");
    } while (!isLast);
    List<String> lines;
    try {
      lines = DurableText.checked(text.toString(UTF_8)).lines().toList();
    } catch (IllegalArgumentException damaged) {
      throw damaged(name);
    }
    String format = lines.get(0).substring(HEAD.length());
    if (!format.equals(FORMAT) && !format.equals(FORMAT_WITH_LIST)) {
      throw new SnapshotDamagedException(
          "%s has format %s, and this version reads up to format %s: use a newer version of pekko-raft"
              .formatted(name, format, FORMAT_WITH_LIST));
    }
    try {
      return parse(lines);
    } catch (IllegalArgumentException | DateTimeException malformed) {
      throw damaged(name);
    }
  }

  private static SnapshotDamagedException damaged(String name) {
    return new SnapshotDamagedException(
        name + " is damaged: the text at its beginning is not as it was written");
  }

  /** Returns the next line, including its newline if it has one. */
  private static String readLine(InputStream in, int maxBytes) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    int next = 0;
    while (next != '\n' && line.size() < maxBytes) {
      next = in.read();
      if (next < 0) {
        break;
      }
      line.write(next);
    }
    return line.toString(UTF_8);
  }

  private static BackupHeader parse(List<String> lines) {
    return new BackupHeader(
        new GroupIdentity(
            value(lines, 0), value(lines, 1), Long.parseUnsignedLong(value(lines, 2), HEX)),
        new LogPosition(Long.parseLong(value(lines, 4)), Long.parseLong(value(lines, 3))),
        Long.parseUnsignedLong(value(lines, 5), HEX),
        Instant.parse(value(lines, 6)),
        Long.parseLong(value(lines, 7)),
        value(lines, 8));
  }

  private static String value(List<String> lines, int key) {
    String start = KEYS.get(key) + " = ";
    if (lines.size() != KEYS.size() + 1 || !lines.get(key + 1).startsWith(start)) {
      throw new IllegalArgumentException("a line should start with '" + start + "'");
    }
    return lines.get(key + 1).substring(start.length());
  }
}
