/** The text form of durations, which the command line and the routes share. */
@InternalApi
@NullMarked
package io.pekkoraft.admin.time;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
