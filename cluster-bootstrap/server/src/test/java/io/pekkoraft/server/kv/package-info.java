@NullMarked
package io.pekkoraft.server.kv;

import org.jspecify.annotations.NullMarked;
