/** The read journal for Scala. */
@NullMarked
package io.pekkoraft.journal.scaladsl;

import org.jspecify.annotations.NullMarked;
