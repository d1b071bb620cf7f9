/**
 * Serializes the application's values, and makes sure that they arrive as they were sent. Start at
 * {@link io.pekkoraft.values.UnchangedValues}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.values;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
