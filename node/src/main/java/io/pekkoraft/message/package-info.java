/**
 * The messages of the protocol. Members send each other a {@link io.pekkoraft.message.PeerMessage}
 * (Figures 2 and 13 of the Raft paper), and {@link io.pekkoraft.message.NodeCommand} covers
 * everything that a member's actor receives. An application needs these types only in tests that
 * hold, drop or inject messages.
 */
@NullMarked
package io.pekkoraft.message;

import org.jspecify.annotations.NullMarked;
