/**
 * Protects members from the application's code. {@link io.pekkoraft.callback.UserCode} catches its
 * exceptions, and {@link io.pekkoraft.callback.Completions} runs its callbacks on threads that may
 * block.
 */
@InternalApi
@NullMarked
package io.pekkoraft.callback;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
