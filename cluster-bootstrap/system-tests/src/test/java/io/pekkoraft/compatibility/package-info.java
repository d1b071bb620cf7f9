/** What users rely on stays: types, settings, flags, routes, and what they have stored. */
@NullMarked
package io.pekkoraft.compatibility;

import org.jspecify.annotations.NullMarked;
