package io.pekkoraft.host;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.machine.SystemMachine;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.role.context.DiskOrigin;
import java.nio.file.Path;

/**
 * The parameters for starting a member.
 *
 * @param group the identity that the group got when it was formed
 * @param self this member
 * @param incarnation the id of this member's data directory, as recorded in the group's
 *     configuration
 * @param members the group's founding members, at their current addresses
 * @param mayFound true if the member may initialize an empty log, which is only the case at its
 *     first start. At later starts, an empty log means that data was lost
 * @param stateMachine a new, empty state machine, which the member takes over
 * @param snapshotDirectory the directory for snapshots, which no other member may use
 * @param protocol timeouts and limits, the same on all members
 * @param journalPlugin configuration path of the journal plug-in
 * @param snapshotPlugin configuration path of the snapshot-store plug-in that keeps the descriptors
 *     of the snapshots
 * @param maxRequests the maximum number of pending client requests
 * @param witness true if this member keeps neither commands nor a state; the state machine is not
 *     used then
 * @param followsDeleted true if an earlier group with this name was deleted from the data directory
 * @param gate is passed before the member applies a command of the application
 * @param origin tells whether the member's files are copies
 */
public record RaftNodeSettings(
    GroupIdentity group,
    NodeId self,
    long incarnation,
    Configuration members,
    boolean mayFound,
    StateMachine stateMachine,
    Path snapshotDirectory,
    NodeSettings protocol,
    String journalPlugin,
    String snapshotPlugin,
    int maxRequests,
    boolean witness,
    boolean followsDeleted,
    WriteGate gate,
    DiskOrigin origin) {

  /** Restricts the autopilot settings to those that the group's policy allows. */
  public RaftNodeSettings {
    protocol = protocol.with(GroupPolicy.of(stateMachine).autopilot(protocol.autopilot()));
  }

  /** Creates the settings of a founding member. */
  public RaftNodeSettings(
      GroupIdentity group,
      NodeId self,
      long incarnation,
      Configuration members,
      boolean mayFound,
      StateMachine stateMachine,
      Path snapshotDirectory,
      NodeSettings protocol,
      String journalPlugin,
      String snapshotPlugin,
      int maxRequests) {
    this(
        group,
        self,
        incarnation,
        members,
        mayFound,
        stateMachine,
        snapshotDirectory,
        protocol,
        journalPlugin,
        snapshotPlugin,
        maxRequests,
        members.isWitness(self),
        false,
        WriteGate.OPEN,
        DiskOrigin.UNKNOWN);
  }

  GroupPolicy policy() {
    return GroupPolicy.of(stateMachine);
  }

  int allowedVersion() {
    return stateMachine instanceof SystemMachine system
        ? system.allowedVersion()
        : Integer.MAX_VALUE;
  }
}
