/** Lets metrics and tests observe the members of an actor system. */
@NullMarked
package io.pekkoraft.node;

import org.jspecify.annotations.NullMarked;
