/**
 * A replicated key-value store and its clients. Both the protocol simulation and the full-stack
 * simulation use them to check linearizability.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.keyvalue;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
