/**
 * The storage of a member's log: the {@link io.pekkoraft.persistence.Journal} interface and its
 * implementation on Pekko Persistence.
 */
@InternalApi
@NullMarked
package io.pekkoraft.persistence;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
