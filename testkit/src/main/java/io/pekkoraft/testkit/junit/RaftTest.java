package io.pekkoraft.testkit.junit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.replicated.Replicated;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a test method that receives a simulated {@link io.pekkoraft.testkit.Cluster} in which all
 * members have started. The method runs once for each seed.
 *
 * <pre>{@code
 * @RaftTest(stateMachine = Counter.class, seeds = 50)
 * void the_count_survives_the_loss_of_the_leader(Cluster cluster) {
 *   String leader = cluster.awaitLeader();
 *   cluster.call(leader, new byte[0]);
 *   cluster.crash(leader);
 *   byte[] count = cluster.call(cluster.awaitLeader(), new byte[0]);
 *   assertEquals(2, ByteBuffer.wrap(count).getLong());
 * }
 * }</pre>
 *
 * <p>For more options, omit {@link #stateMachine} and give the test class exactly one field of type
 * {@link io.pekkoraft.testkit.RaftTestKit}, static or not. The field may also be in a superclass,
 * or in the class around a {@code Nested} one, and the nearest counts. The seed of that kit is
 * ignored. If the annotation names no state machine or replicated state, and the class has no such
 * field, the test runs only the Raft {@link io.pekkoraft.testkit.RaftTestKit#protocol protocol},
 * with a built-in state machine.
 *
 * <p>A failure names its seed, and {@code -Draft.seed=17} runs only that seed. {@code
 * -Draft.seeds=1000} and {@code -Draft.seed.first=500} override the values of the annotation.
 */
@TestTemplate
@ExtendWith(RaftExtension.class)
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@StableApi
public @interface RaftTest {

  /**
   * The state machine that the members run. It needs a constructor without parameters, of any
   * visibility.
   */
  Class<? extends StateMachine> stateMachine() default StateMachine.class;

  /**
   * The {@link Replicated} state that the members keep, in place of a {@link #stateMachine}. The
   * class needs a constructor without parameters. The serializers are those of the test's {@code
   * application.conf}.
   */
  @SuppressWarnings("rawtypes") // the default has to be a class literal
  Class<? extends Replicated> replicated() default Replicated.class;

  /** The number of members. It is ignored if the test uses a {@code RaftTestKit} from a field. */
  int members() default 3;

  /**
   * Whether an error of the application fails the test. With false, the kit is {@link
   * io.pekkoraft.testkit.RaftTestKit#lenient lenient}. A lenient kit in a field stays lenient.
   */
  boolean strict() default true;

  /** The number of seeds for which the test runs. */
  int seeds() default 1;

  /** The first seed. */
  long firstSeed() default 1;
}
