@NullMarked
package io.pekkoraft.server.http;

import org.jspecify.annotations.NullMarked;
