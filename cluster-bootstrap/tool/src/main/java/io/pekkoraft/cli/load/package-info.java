/** {@code raft load}: writes the lines of a file as keys, and checks them on every node. */
@InternalApi
@NullMarked
package io.pekkoraft.cli.load;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
