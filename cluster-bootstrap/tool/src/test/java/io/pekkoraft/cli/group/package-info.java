@NullMarked
package io.pekkoraft.cli.group;

import org.jspecify.annotations.NullMarked;
