/** The commands for the server's keys, watches and locks. */
@InternalApi
@NullMarked
package io.pekkoraft.cli.store;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
