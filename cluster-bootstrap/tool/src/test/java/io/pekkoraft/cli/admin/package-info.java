@NullMarked
package io.pekkoraft.cli.admin;

import org.jspecify.annotations.NullMarked;
