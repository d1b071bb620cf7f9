/**
 * Reads the files that an operator gives to the server and the command line: configuration, tokens,
 * certificates and keys.
 */
@InternalApi
@NullMarked
package io.pekkoraft.admin.files;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
