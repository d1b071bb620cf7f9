/**
 * Access to a running group for the commands: {@link io.pekkoraft.cli.admin.Admin} with its
 * bindings to HTTP and Artery, and {@link io.pekkoraft.cli.admin.Group}, which asks all members at
 * once.
 */
@InternalApi
@NullMarked
package io.pekkoraft.cli.admin;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
