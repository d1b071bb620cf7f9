@NullMarked
package io.pekkoraft.structures;

import org.jspecify.annotations.NullMarked;
