/**
 * A node's data directory and the small files in it. Start at {@link
 * io.pekkoraft.cluster.directory.DataDirectory}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.cluster.directory;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
