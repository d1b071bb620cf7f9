@NullMarked
package io.pekkoraft.server.demo;

import org.jspecify.annotations.NullMarked;
