/**
 * Decides whose messages count: it detects duplicate processes, and a member that has started on an
 * old copy of its disk.
 */
@InternalApi
@NullMarked
package io.pekkoraft.role.identity;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
