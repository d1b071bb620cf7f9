package io.pekkoraft.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a type of the public API. A program that is written against a released version of the type
 * compiles and runs with every later release.
 *
 * <p>This guarantee covers the type's public and protected members and nested types, except those
 * marked {@code @InternalApi}. A top-level type without this annotation is internal, even if it is
 * {@code public} in Java.
 */
@StableApi
@Documented
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.TYPE)
public @interface StableApi {}
