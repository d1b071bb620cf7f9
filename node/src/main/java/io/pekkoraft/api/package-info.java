/**
 * The types through which an application uses a Raft group, with commands and results as bytes.
 * Most applications start with {@link io.pekkoraft.replicated.Replicated}, which is built on these
 * types and works with the application's own classes.
 *
 * <p>A <em>group</em> is a set of <em>members</em>, each in its own process, that keep the same
 * state. The application implements that state as a {@link io.pekkoraft.api.StateMachine} and
 * proposes <em>commands</em> through a {@link io.pekkoraft.api.RaftClient}. The members elect a
 * <em>leader</em>, which appends each command to the replicated <em>log</em>. A command is
 * <em>committed</em> when a majority of the voting members has stored it, and then every member
 * <em>applies</em> it to its state machine. Each proposal ends with an {@link
 * io.pekkoraft.api.Outcome} by its deadline. A proposal fails while the group has no leader, so
 * wait for {@link io.pekkoraft.api.RaftClient#whenReady()} before the first one.
 *
 * <p>The position of an entry in the log is its <em>index</em>. A <em>term</em> is a number that
 * grows with each election; a term has at most one leader. References such as "thesis 6.4" name
 * sections of Diego Ongaro's dissertation, <i>Consensus: Bridging Theory and Practice</i>.
 *
 * <p>Later releases add no cases to a sealed type, so a {@code switch} may rely on the present
 * ones. They do not change a record's components unless its documentation says so, so record
 * patterns keep working too.
 */
@NullMarked
package io.pekkoraft.api;

import org.jspecify.annotations.NullMarked;
