/**
 * Unit tests of the roles. Start with {@link io.pekkoraft.role.RoleUnderTest}, which drives a
 * single member one message at a time.
 */
@NullMarked
package io.pekkoraft.role;

import org.jspecify.annotations.NullMarked;
