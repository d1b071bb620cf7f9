/**
 * Keeping and giving up leadership: election timers, the quorum check, leader stickiness, the lease
 * and leadership transfer (thesis 3.10, 4.2.3, 6.2).
 */
@InternalApi
@NullMarked
package io.pekkoraft.role.leadership;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
