package io.pekkoraft.role;

import org.apache.pekko.annotation.ApiMayChange;

/**
 * How long one command took, stage by stage, on its leader. Own disk and others' work at the same
 * time: either may come first.
 *
 * @param waitedNanos from when it was proposed, here, until it was appended to the leader's log; 0
 *     if another process proposed it
 * @param durableNanos from then until the leader had it on disk
 * @param replicatedNanos from then until so many others had it on disk that they and the leader are
 *     a majority
 * @param committedNanos from then until a majority had it on disk
 * @param appliedNanos from then until the state machine had applied it
 */
@ApiMayChange
public record CommandTimes(
    long waitedNanos,
    long durableNanos,
    long replicatedNanos,
    long committedNanos,
    long appliedNanos) {}
