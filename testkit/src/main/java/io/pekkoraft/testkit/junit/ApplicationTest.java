package io.pekkoraft.testkit.junit;

import io.pekkoraft.annotation.StableApi;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a test method that receives an {@link io.pekkoraft.testkit.fullstack.ApplicationCluster} in
 * which all processes have started. The method runs once for each seed.
 *
 * <pre>{@code
 * final ApplicationTestKit kit = ApplicationTestKit.of(this::main);
 *
 * @ApplicationTest(seeds = 20)
 * void the_shops_survive_faults(ApplicationCluster shops) {
 *   shops.faults(Duration.ofSeconds(30));
 * }
 * }</pre>
 *
 * <p>The test class needs exactly one field of type {@link
 * io.pekkoraft.testkit.fullstack.ApplicationTestKit}, static or not. The field may also be in a
 * superclass, or in the class around a {@code Nested} one, and the nearest counts. The seed of that
 * kit is ignored. JUnit creates a new instance of the class for each seed, so keep the state of a
 * run in instance fields.
 *
 * <p>A failure names its seed, and {@code -Draft.seed=17} runs only that seed. {@code
 * -Draft.seeds=1000} and {@code -Draft.seed.first=500} override the values of the annotation.
 */
@TestTemplate
@ExtendWith(ApplicationExtension.class)
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@StableApi
public @interface ApplicationTest {

  /** The number of seeds for which the test runs. */
  int seeds() default 1;

  /** The first seed. */
  long firstSeed() default 1;
}
