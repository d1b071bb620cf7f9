/**
 * The public view of what a process holds in the coordination group, and for how long it may act on
 * it: {@link io.pekkoraft.session.Session}. It is implemented in {@code
 * io.pekkoraft.coordination.actor}.
 */
@NullMarked
package io.pekkoraft.session;

import org.jspecify.annotations.NullMarked;
