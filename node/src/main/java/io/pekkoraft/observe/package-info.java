/** Records what a member does: its log lines, its recent decisions and the flight recorder. */
@InternalApi
@NullMarked
package io.pekkoraft.observe;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
