/**
 * Gives the commands access to a running group. {@link io.pekkoraft.cli.admin.Admin} sends requests
 * to one member over HTTP or Artery, and {@link io.pekkoraft.cli.admin.Group} asks all members at
 * once.
 */
@InternalApi
@NullMarked
package io.pekkoraft.cli.admin;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
