/**
 * The routes for operators: status, health, members, backups, and skipping a command. Start at
 * {@link io.pekkoraft.server.http.admin.StatusRoutes}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.server.http.admin;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
