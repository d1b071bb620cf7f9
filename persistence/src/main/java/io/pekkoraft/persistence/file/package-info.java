/**
 * The small file system interface that the stores use. Start with {@link
 * io.pekkoraft.persistence.file.Storage}. {@link io.pekkoraft.persistence.file.DirectoryStorage}
 * implements it with real files, and tests and simulations supply other implementations through
 * {@link io.pekkoraft.persistence.file.StorageProvider}.
 */
@NullMarked
package io.pekkoraft.persistence.file;

import org.jspecify.annotations.NullMarked;
