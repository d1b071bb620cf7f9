/** What processes ask each other: its bytes, and other versions of them. */
@NullMarked
package io.pekkoraft.cluster.remote;

import org.jspecify.annotations.NullMarked;
