/** Tests that the API, wire format and stored data stay compatible with earlier releases. */
@NullMarked
package io.pekkoraft.compatibility;

import org.jspecify.annotations.NullMarked;
