package io.pekkoraft.coordination;

import io.pekkoraft.coordination.Wishes.Instance;
import org.apache.pekko.annotation.InternalApi;

/**
 * A change in the singletons and leases of this process, which {@link Holding} reports. A
 * <em>session</em> is one run of a process, and a <em>name</em> identifies a singleton or a lease.
 */
@InternalApi
public sealed interface HoldingEvent {
  String name();

  /** This session was assigned a singleton that it had offered to host. */
  record Assigned(String name, long token) implements HoldingEvent {}

  /**
   * The singleton should move to another session. Stop its instance, then call {@link
   * Holding#released}.
   */
  record HandOver(String name, long token) implements HoldingEvent {}

  /** The singleton is no longer assigned to this session. */
  record Lost(String name, long token) implements HoldingEvent {}

  /** The singleton's lease has expired, but the singleton may still be assigned to this session. */
  record Lapsed(String name, long token) implements HoldingEvent {}

  /** A lease that had {@link Lapsed} is valid again. */
  record Resumed(String name, long token) implements HoldingEvent {}

  /** A requested lease was granted. */
  record Granted(String name, String owner, long token) implements HoldingEvent {}

  /** A requested lease has another holder. */
  record Refused(String name, String owner, String heldBy) implements HoldingEvent {}

  /** A granted lease has ended permanently. */
  record LeaseLost(String name, String owner, long token, String reason) implements HoldingEvent {}

  /**
   * The location of a singleton that this session watches has changed. {@code instance.path()} is
   * empty if no instance is available.
   */
  record Located(String name, Instance instance) implements HoldingEvent {}
}
