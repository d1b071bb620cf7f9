package io.pekkoraft.downing;

import io.pekkoraft.coordination.TableView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The information that an {@link Arbiter} needs from its process. */
public interface ArbiterPort {

  /** The state of the connection to a node that the arbiter has admitted to the Cluster. */
  enum Sign {
    NONE,
    ANSWERS,
    /** The connection was closed, and a new connection was refused. */
    REFUSES,
    /** Another process answers at the node's address. */
    REPLACED
  }

  /**
   * The coordination group's epoch, as this process's member knows it, or 0 while it is unknown.
   */
  long epoch();

  /** Returns the coordination group's table, as far as this process's member has applied it. */
  TableView table();

  /**
   * Returns the groups with a member in this process, or null while their status is being queried.
   */
  @Nullable List<Majorities.Group> groups();

  /** Whether the process at this address has a Raft member, and so may run an arbiter. */
  boolean hasMember(String address);

  /** Whether any process answers at this address. The address may be this process's own. */
  boolean answers(String address);

  Sign signOf(ClusterNode node);
}
