/** Examples of the transport's control frames, for the wire compatibility test. */
@NullMarked
package io.pekkoraft.transport;

import org.jspecify.annotations.NullMarked;
