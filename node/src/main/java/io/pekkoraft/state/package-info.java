/**
 * The state of a member ("State" in Figure 2 of the Raft paper). A {@link
 * io.pekkoraft.state.NodeState} is built by applying {@link io.pekkoraft.state.RaftEvent}s, both
 * while the member runs and when it recovers.
 */
@NullMarked
package io.pekkoraft.state;

import org.jspecify.annotations.NullMarked;
