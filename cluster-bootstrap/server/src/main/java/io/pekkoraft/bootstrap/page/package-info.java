/** A web page that shows the status of groups. Start with {@code StatusPage}. */
@NullMarked
package io.pekkoraft.bootstrap.page;

import org.jspecify.annotations.NullMarked;
