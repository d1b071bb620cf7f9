/** The released names of the main classes. They delegate to the server and the command line. */
@InternalApi
@NullMarked
package io.pekkoraft.bootstrap;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
