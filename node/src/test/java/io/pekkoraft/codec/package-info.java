/** Tests that messages survive serialization, and that malformed input is refused. */
@NullMarked
package io.pekkoraft.codec;

import org.jspecify.annotations.NullMarked;
