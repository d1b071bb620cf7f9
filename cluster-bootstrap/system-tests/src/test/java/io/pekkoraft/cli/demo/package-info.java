@NullMarked
package io.pekkoraft.cli.demo;

import org.jspecify.annotations.NullMarked;
