package io.pekkoraft.cluster.directory;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.persistence.file.KeyValueText;
import io.pekkoraft.persistence.file.KeyValueText.Line;
import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file INIT, which records whether a group that this data directory lacks can be taken for a
 * new one. An empty directory looks the same at a first start and after the loss of a volume, and a
 * restored one may lack groups. Only an operator can tell, by running {@code raft init}.
 *
 * <p>A directory that has had a group and has no such file counts as initialized. Its groups were
 * formed by an earlier release, or where no {@code raft init} is needed.
 *
 * <p>Thread-safe. The state only advances.
 */
public final class InitMark {
  public static final String NAME = "INIT";

  /** Holds no group back. */
  public static final InitMark NONE = new InitMark(null, State.INITIALIZED);

  private static final Logger LOG = LoggerFactory.getLogger(InitMark.class);
  private static final KeyValueText LAYOUT = new KeyValueText("init");
  private static final String KEY = "state";

  /** The names are part of the file's format. */
  private enum State {
    /** The directory began empty or was restored, so any group may have existed before. */
    NEW,
    /**
     * An existing group has admitted the directory as a voter. So it does not just stand in for a
     * volume that was not mounted, but it shows nothing about the other groups.
     */
    ADMITTED,
    /**
     * The directory has become a member of a group that runs on all processes. The deployment has
     * thus outlived any disk that this one replaces, and so have its other such groups. A group on
     * a part of the processes may have been lost with that disk.
     */
    MEMBER,
    /** No group is missing. */
    INITIALIZED
  }

  private final @Nullable Storage files;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile State state;

  private InitMark(@Nullable Storage files, State state) {
    this.files = files;
    this.state = state;
  }

  /** Marks a directory into which groups are restored or recovered. Blocks. */
  static void set(DataDirectory data) throws IOException {
    write(data.files(), State.NEW);
  }

  /**
   * Reads the mark of a node that has not started any member yet, and writes it if the directory is
   * new. Blocks.
   *
   * @param needsInit false if groups may form without {@code raft init} in this process
   * @throws OperatorException if the directory cannot be used
   */
  public static InitMark open(DataDirectory data, boolean needsInit) {
    Storage files = data.files();
    try {
      if (files.list().contains(NAME)) {
        InitMark mark = new InitMark(files, read(files));
        if (needsInit) {
          return mark;
        }
        mark.initialize();
      } else if (needsInit && data.groups().isEmpty() && DeletionFile.readAll(files).isEmpty()) {
        set(data);
        return new InitMark(files, State.NEW);
      }
      return NONE;
    } catch (IOException failed) {
      throw DataDirectory.refuse(data.path(), "cannot be used: " + failed);
    }
  }

  private static State read(Storage files) throws IOException {
    try {
      List<Line> lines = LAYOUT.read(files, NAME);
      return lines.isEmpty()
          ? State.NEW
          : State.valueOf(lines.get(0).withKey(KEY).value().toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException damaged) {
      return State.NEW;
    }
  }

  private static void write(Storage files, State state) throws IOException {
    Line line = new Line(KEY, state.name().toLowerCase(Locale.ROOT));
    LAYOUT.write(files, NAME, List.of(line));
  }

  /** Whether a group that the directory lacks may have existed, and have been lost. */
  public boolean mayHaveLost(boolean isOnAllProcesses) {
    return isOnAllProcesses ? state.compareTo(State.MEMBER) < 0 : !isInitialized();
  }

  /** Whether the directory may be a temporary one, in place of a volume that was not mounted. */
  public boolean mayBeTemporary() {
    return state == State.NEW;
  }

  public boolean isInitialized() {
    return state == State.INITIALIZED;
  }

  /** Calls the listener after each change, on any thread. */
  public void onChange(Runnable listener) {
    if (!isInitialized()) {
      listeners.add(listener);
    }
  }

  /** Records the operator's word that no group is missing. Blocks. */
  public void initialize() {
    advance(State.MEMBER, State.INITIALIZED);
  }

  /**
   * Records the directory's first membership in a group that runs on all processes, and that was
   * never restored or recovered. Blocks.
   *
   * @param isNewcomer true if the node has joined the group and was no member of it before, so that
   *     the directory replaces no other
   */
  public void hasBecomeMember(boolean isNewcomer) {
    advance(State.ADMITTED, isNewcomer ? State.INITIALIZED : State.MEMBER);
  }

  /** Records that any existing group has admitted the directory as a voter. Blocks. */
  public void wasAdmitted() {
    advance(State.NEW, State.ADMITTED);
  }

  private void advance(State upTo, State next) {
    synchronized (this) {
      if (files == null || state.compareTo(upTo) > 0) {
        return;
      }
      try {
        write(files, next);
      } catch (IOException failed) {
        LOG.warn("{} in {} cannot be written: {}", NAME, files.describe(), failed.toString());
        return;
      }
      state = next;
    }
    listeners.forEach(Runnable::run);
  }
}
