package io.pekkoraft.host;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.machine.SystemMachine;
import io.pekkoraft.role.NodeSettings;
import java.nio.file.Path;

/**
 * What a member is started with.
 *
 * @param group the group that was formed
 * @param self this member
 * @param incarnation identity of this member's data directory, as the group's configuration has it
 * @param members the members that the group was formed with, at their present addresses
 * @param mayFound true at this member's very first start only: an empty journal is then founded;
 *     later it means a lost log
 * @param stateMachine fresh and empty; from now on in the hands of this member's actor
 * @param snapshotDirectory where the state machine's snapshots are kept; used by this member of
 *     this group alone
 * @param protocol timeouts and limits, the same on all members
 * @param journalPlugin configuration path of the journal plug-in
 * @param snapshotPlugin configuration path of the snapshot-store plug-in that keeps the descriptors
 * @param maxRequests how many requests of clients may be unanswered
 * @param witness true if this member keeps neither commands nor a state; the state machine is not
 *     used then
 * @param followsDeleted true if a group of this name was deleted from the data directory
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
    boolean followsDeleted) {

  /** Keeps only that part of the autopilot which the group's policy allows. */
  public RaftNodeSettings {
    protocol = protocol.with(GroupPolicy.of(stateMachine).autopilot(protocol.autopilot()));
  }

  /** Of one of the members that the group was formed with. */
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
        false);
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
