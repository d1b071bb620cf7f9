/**
 * The HTTP face of the runnable node: keys and values, and how the node is. Start with {@link
 * io.pekkoraft.server.http.HttpApi}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.server.http;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
