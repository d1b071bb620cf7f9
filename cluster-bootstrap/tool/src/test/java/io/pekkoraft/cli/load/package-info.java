@NullMarked
package io.pekkoraft.cli.load;

import org.jspecify.annotations.NullMarked;
