/** Examples of what connections carry beside messages. */
@NullMarked
package io.pekkoraft.transport;

import org.jspecify.annotations.NullMarked;
