/**
 * The low-level interface beneath singletons and leases: {@link io.pekkoraft.session.Session} tells
 * which singletons and leases a process holds in the coordination group, and whether it may act as
 * their holder. The implementation is in {@code io.pekkoraft.coordination.actor}.
 */
@NullMarked
package io.pekkoraft.session;

import org.jspecify.annotations.NullMarked;
