/** Reads and writes JSON for the server and the command line. */
@InternalApi
@NullMarked
package io.pekkoraft.admin.json;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
