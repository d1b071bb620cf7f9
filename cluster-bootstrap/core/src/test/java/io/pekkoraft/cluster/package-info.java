/** Tests of the {@code PekkoRaft} extension, in real and simulated actor systems. */
@NullMarked
package io.pekkoraft.cluster;

import org.jspecify.annotations.NullMarked;
