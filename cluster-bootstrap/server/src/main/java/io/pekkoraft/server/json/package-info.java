/** Reads the JSON that clients send to the server. */
@InternalApi
@NullMarked
package io.pekkoraft.server.json;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
