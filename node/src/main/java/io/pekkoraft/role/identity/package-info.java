/**
 * Checks the identity of members. It detects duplicate processes, and members that have started on
 * an old copy of their disk.
 */
@InternalApi
@NullMarked
package io.pekkoraft.role.identity;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
