/**
 * The decisions of the protocol ("Receiver implementation" and "Rules for Servers" in Figure 2 of
 * the Raft paper). Each rule is a named pure function that returns a verdict, which can be logged,
 * counted and tested. Start with {@link io.pekkoraft.rules.VoteRule}.
 */
@NullMarked
package io.pekkoraft.rules;

import org.jspecify.annotations.NullMarked;
