package io.pekkoraft.cluster.directory;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.host.WriteGate;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.persistence.file.DirectoryInUseException;
import io.pekkoraft.persistence.file.DurableText;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.TransientIoException;
import io.pekkoraft.persistence.wal.format.WalException;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores whether a restored or recovered node still gives way, by the rule of {@code RestoreCheck}.
 * It does while the file RESTORED exists, and the file REFUSED shows that it has done so.
 *
 * <p>The log cannot show whether it has a write of the application once it is compacted. So
 * RESTORED is deleted durably before the first such write is applied, and no crash leaves both the
 * file and a confirmed write. Older releases did not do that. The tools therefore leave the file
 * empty, and a node fills it with the {@link RestoredLog}s before it starts its members. If the
 * file is empty although members have run, they count as having confirmed writes.
 *
 * <p>Thread-safe. The methods that use a file block.
 */
public final class RestoreMark implements WriteGate {
  public static final String NAME = "RESTORED";
  public static final String REFUSED = "REFUSED";

  private static final Logger LOG = LoggerFactory.getLogger(RestoreMark.class);

  private final DataDirectory data;
  private final Storage files;
  private final Map<String, RestoredLog> groups;
  private volatile boolean isRemoved;
  private boolean isRefused;

  private RestoreMark(DataDirectory data, Map<String, RestoredLog> groups) {
    this.data = data;
    this.files = data.files();
    this.groups = groups;
  }

  /** Marks a directory that {@link DirectoryRewrite} is writing. */
  public static void set(DataDirectory data) throws IOException {
    data.files().create(NAME).close();
    data.files().syncDirectory();
    InitMark.set(data);
  }

  /**
   * Reads the mark of a node that has not started any member yet.
   *
   * @return null if the node does not give way
   * @throws OperatorException if an earlier start was refused, or the directory cannot be used
   */
  public static @Nullable RestoreMark open(DataDirectory data) {
    try {
      if (data.files().list().contains(REFUSED)) {
        throw OperatorException.refused(
            refusal(data, "it gave way to other nodes at an earlier start"));
      }
      if (!data.files().list().contains(NAME)) {
        return null;
      }
      try {
        return new RestoreMark(data, parse(DurableText.read(data.files(), NAME)));
      } catch (IllegalArgumentException emptyOrDamaged) {
        return fill(data);
      }
    } catch (IOException failed) {
      throw DataDirectory.refuse(data.path(), "cannot be used: " + failed);
    }
  }

  private static @Nullable RestoreMark fill(DataDirectory data) throws IOException {
    Optional<Map<String, RestoredLog>> found;
    try (Storage journal = data.openJournal()) {
      found = RestoredLog.allIn(journal);
    } catch (DirectoryInUseException | WalException unreadable) {
      // The application's own persistent actors may have opened the log already.
      LOG.debug("the restored logs cannot be read now", unreadable);
      Map<String, RestoredLog> unknown = new TreeMap<>();
      data.groups().forEach(group -> unknown.put(group, RestoredLog.UNKNOWN));
      return new RestoreMark(data, unknown);
    }
    if (found.isEmpty()) {
      new RestoreMark(data, Map.of()).remove();
      return null;
    }
    DurableText.replace(data.files(), NAME, format(found.get()));
    return new RestoreMark(data, found.get());
  }

  private static String format(Map<String, RestoredLog> groups) {
    StringBuilder text = new StringBuilder();
    groups.forEach((name, log) ->
        text.append(name + " = " + log.epoch())
            .append(" " + log.taken().term() + " " + log.taken().index() + "\n"));
    return text.toString();
  }

  private static Map<String, RestoredLog> parse(String text) {
    Map<String, RestoredLog> groups = new TreeMap<>();
    for (String line : text.lines().toList()) {
      String[] words = line.split(" ", -1);
      LogPosition taken = new LogPosition(Long.parseLong(words[3]), Long.parseLong(words[4]));
      groups.put(words[0], new RestoredLog(Long.parseLong(words[2]), taken));
    }
    return groups;
  }

  /** Returns the restored or recovered groups, by name. */
  public Map<String, RestoredLog> groups() {
    return groups;
  }

  @Override
  public boolean isOpen() {
    return isRemoved;
  }

  @Override
  public void pass(GroupIdentity group, long term) throws IOException {
    RestoredLog log = groups.get(group.group());
    if (log == null || log.epoch() != group.incarnation() || term > log.taken().term()) {
      try {
        remove();
      } catch (IOException failed) { // the command is not at fault, so it must not be skipped
        throw new TransientIoException(
            "the file " + NAME + " cannot be deleted: " + failed, failed);
      }
    }
  }

  /**
   * Ends the time in which the node gives way.
   *
   * @throws IOException also if the node has given way already
   */
  public synchronized void remove() throws IOException {
    if (isRefused) {
      throw new IOException("this node has given way to nodes with other writes");
    }
    if (!isRemoved) {
      files.delete(NAME);
      files.syncDirectory();
      isRemoved = true;
    }
  }

  /**
   * Refuses all later writes and starts. Otherwise a supervisor would keep restarting the node, and
   * a start would succeed as soon as the other nodes happen to be unreachable. If the operator
   * deletes the file REFUSED, the next start asks the other nodes again.
   *
   * @return the message for the operator; empty if the node no longer gives way
   */
  public synchronized Optional<String> refuse(String finding) {
    if (isRemoved) {
      return Optional.empty();
    }
    isRefused = true;
    try {
      files.create(REFUSED).close();
      files.syncDirectory();
    } catch (IOException failed) {
      LOG.warn(
          "the file {} cannot be written, so the next start asks again: {}",
          REFUSED,
          failed.toString());
    }
    return Optional.of(refusal(data, finding));
  }

  private static String refusal(DataDirectory data, String finding) {
    return ("the data directory %s was restored or recovered, but %s. This node takes no part,"
            + " because it would discard the others' writes. Keep all data directories, since each"
            + " may be the only copy of its writes. To go on with the others' data, rename this"
            + " directory, and let the node join with an empty data directory. To go on with this"
            + " node's data, stop all nodes, rename the others' data directories, and delete the"
            + " file %s")
        .formatted(data.path(), finding, data.path().resolve(REFUSED));
  }
}
