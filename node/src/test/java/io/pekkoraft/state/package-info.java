/** Unit tests of the in-memory log, its configurations and its recovery. */
@NullMarked
package io.pekkoraft.state;

import org.jspecify.annotations.NullMarked;
