/** Measures how long a singleton is unavailable after its host crashes or shuts down. */
@NullMarked
package io.pekkoraft.failover.compare;

import org.jspecify.annotations.NullMarked;
