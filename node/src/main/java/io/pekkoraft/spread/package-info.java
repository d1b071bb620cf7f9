/**
 * Spreads the leaders of many groups over their processes. {@code SpreadRule} decides, and {@code
 * LeaderSpreader} carries its decisions out as ordinary transfers of leadership.
 */
@InternalApi
@NullMarked
package io.pekkoraft.spread;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
