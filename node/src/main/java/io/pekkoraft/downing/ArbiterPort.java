package io.pekkoraft.downing;

import io.pekkoraft.coordination.TableView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What an {@link Arbiter} learns from its own process. */
public interface ArbiterPort {

  /** What the connections show of the process of an admitted node. */
  enum Sign {
    NONE,
    ANSWERS,
    /** It has closed its connection, and its machine has refused the next. */
    REFUSES,
    /** Another process answers at its address. */
    REPLACED
  }

  /** The epoch of this member, or 0 while it is unknown. */
  long epoch();

  /** What this member has applied. */
  TableView table();

  /** The groups that have a member in this process, or null until they have been asked. */
  @Nullable List<Majorities.Group> groups();

  /** Whether the process at this address has a member, and so may have an arbiter. */
  boolean hasMember(String address);

  /** Whether any process answers at this address, which may be that of this process. */
  boolean answers(String address);

  Sign signOf(ClusterNode node);
}
