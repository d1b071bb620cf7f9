/**
 * Keeping and giving up leadership: the check of the quorum, leader stickiness, the lease and the
 * transfer (thesis 3.10, 4.2.3, 6.2).
 */
@InternalApi
@NullMarked
package io.pekkoraft.role.leadership;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
