package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.testkit.quality.KitSources;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Violates each invariant of {@link CoordinationChecks}, and expects it to be reported. */
class CoordinationChecksTest {
  private static final String NAME = "singleton/0";
  private static final Pattern STATED = Pattern.compile("violation\\(\\s*\"([^\"]+)\"");
  private static final Map<String, Consumer<RunningSingleton>> BREAKS = breaks();

  /** Three members and one client machine. One of the four runs the singleton. */
  private static final class RunningSingleton {
    final CoordinationChecks checks;
    final SimulatedSession holder;
    final SimulatedSession other;

    /** The fencing token of the session that runs the singleton. */
    final long token;

    RunningSingleton() {
      CoordinationSimulation world =
          new CoordinationSimulation(
              3, 1, 1, Cluster.SETTINGS, 0, 1, "CoordinationChecksTest", new CoordinationFaults());
      world.start();
      checks = world.checks();
      assertThat(
              world
                  .simulation()
                  .await(() -> checks.lastHandledNanos(NAME) > 0, Duration.ofSeconds(20)))
          .isTrue();
      List<SimulatedSession> sessions = world.sessions();
      holder = sessions.stream().filter(session -> session.holds(NAME)).findFirst().orElseThrow();
      other = sessions.stream().filter(session -> session != holder).findFirst().orElseThrow();
      token = checks.newestToken(NAME);
    }
  }

  private static Map<String, Consumer<RunningSingleton>> breaks() {
    Map<String, Consumer<RunningSingleton>> breaks = new LinkedHashMap<>();
    breaks.put("I30 a token is given once", a -> a.checks.assigned(NAME, a.token, a.other));
    breaks.put(
        "no two handlers of a name at a time",
        a -> {
          a.checks.begins(NAME, a.token, a.holder);
          a.checks.begins(NAME, a.token + 1, a.other);
        });
    breaks.put(
        "I30 a superseded instance handles no more messages",
        a -> {
          a.checks.begins(NAME, a.token + 1, a.holder);
          a.checks.begins(NAME, a.token, a.holder);
        });
    breaks.put(
        "I30 one session holds a name",
        a -> a.checks.oneHolds(List.of(a.holder, a.other, a.holder), List.of(NAME)));
    return breaks;
  }

  static Stream<String> names() {
    return BREAKS.keySet().stream();
  }

  @ParameterizedTest
  @MethodSource("names")
  void a_violated_invariant_is_reported_by_name(String name) {
    RunningSingleton singleton = new RunningSingleton();
    assertThatThrownBy(() -> Objects.requireNonNull(BREAKS.get(name)).accept(singleton))
        .isInstanceOfSatisfying(
            InvariantViolation.class,
            violation ->
                assertThat(violation.invariant()).as(violation.getMessage()).isEqualTo(name));
  }

  @Test
  void every_invariant_has_a_test_case() throws IOException {
    Matcher matcher = STATED.matcher(KitSources.of("CoordinationChecks"));
    Set<String> stated = new TreeSet<>();
    while (matcher.find()) {
      stated.add(matcher.group(1));
    }
    assertThat(new TreeSet<>(BREAKS.keySet())).isEqualTo(stated);
  }
}
