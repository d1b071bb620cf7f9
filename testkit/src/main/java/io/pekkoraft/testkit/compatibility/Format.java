package io.pekkoraft.testkit.compatibility;

/**
 * The format of a recording. A recording is compared with the view that its own format has of the
 * present types. Otherwise all that a later format looks into would count as a change of the code.
 */
enum Format {
  /**
   * Written up to release 0.6.0. It does not look into Scala's traits and enumerations, builders,
   * {@code @JsonAnyGetter}, {@code Map.Entry}, or the annotations that give a field another form.
   */
  FIRST,
  PRESENT
}
