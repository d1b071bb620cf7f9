/** The annotation that marks the public API of all modules. */
@NullMarked
package io.pekkoraft.annotation;

import org.jspecify.annotations.NullMarked;
