/** Start at {@link io.pekkoraft.singleton.LeaseInterceptorTest}. */
@NullMarked
package io.pekkoraft.singleton;

import org.jspecify.annotations.NullMarked;
