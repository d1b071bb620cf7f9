/** Tests of the connections between processes and of their protocol. */
@NullMarked
package io.pekkoraft.transport;

import org.jspecify.annotations.NullMarked;
