/**
 * Inspects the logs and snapshots of a stopped node: {@link io.pekkoraft.persistence.tool.LogTool},
 * described in {@code docs/storage.md}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.persistence.tool;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
