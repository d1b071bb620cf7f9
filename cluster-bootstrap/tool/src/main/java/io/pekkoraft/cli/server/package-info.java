/** The command line of the server, which is in a jar of its own. */
@InternalApi
@NullMarked
package io.pekkoraft.cli.server;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
