package io.pekkoraft.role.context;

/**
 * The time that one command spent in each stage on the leader. The leader and the followers write
 * to their disks in parallel, so either may finish first.
 *
 * @param waitedNanos from the proposal in this process until the leader appended the command, or 0
 *     if another process proposed it
 * @param durableNanos from the append until the leader had the command on disk
 * @param replicatedNanos from the append until enough followers had it on disk to form a majority
 *     with the leader
 * @param committedNanos from the append until a majority had it on disk
 * @param appliedNanos from the append until the state machine had applied it
 */
public record CommandTimes(
    long waitedNanos,
    long durableNanos,
    long replicatedNanos,
    long committedNanos,
    long appliedNanos) {}
