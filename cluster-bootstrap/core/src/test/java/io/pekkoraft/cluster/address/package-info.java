/** Tests of address discovery and its messages. */
@NullMarked
package io.pekkoraft.cluster.address;

import org.jspecify.annotations.NullMarked;
