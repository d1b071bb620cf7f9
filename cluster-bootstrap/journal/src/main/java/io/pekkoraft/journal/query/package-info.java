/** Turns the pages of the journal into the streams of Pekko Persistence Query. */
@InternalApi
@NullMarked
package io.pekkoraft.journal.query;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
