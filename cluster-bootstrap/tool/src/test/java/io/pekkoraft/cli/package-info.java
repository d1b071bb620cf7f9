@NullMarked
package io.pekkoraft.cli;

import org.jspecify.annotations.NullMarked;
