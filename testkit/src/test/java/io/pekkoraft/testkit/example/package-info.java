/** Example state machines, and tests that show how to use the test kit with them. */
@NullMarked
package io.pekkoraft.testkit.example;

import org.jspecify.annotations.NullMarked;
