/**
 * Reads and checks the settings below {@code pekko-raft}. Start at {@link
 * io.pekkoraft.cluster.config.ConfigurationReader}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.cluster.config;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
