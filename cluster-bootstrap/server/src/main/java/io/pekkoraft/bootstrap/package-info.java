/** The server's main class, under the name that earlier releases published. */
@InternalApi
@NullMarked
package io.pekkoraft.bootstrap;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
