/**
 * Runs one active instance of an actor across all processes. A majority grants the instance its
 * lease, and a fencing token protects external resources from earlier instances. Start with {@link
 * io.pekkoraft.singleton.RaftSingleton}.
 */
@NullMarked
package io.pekkoraft.singleton;

import org.jspecify.annotations.NullMarked;
