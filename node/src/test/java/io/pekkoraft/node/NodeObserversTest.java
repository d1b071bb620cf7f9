package io.pekkoraft.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.role.NodeObserver;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NodeObserversTest {

  /** An event that the combined observer does not forward would not even be logged. */
  @Test
  void the_combined_observer_overrides_every_method() throws NoSuchMethodException {
    Class<?> both =
        Stream.of(NodeObservers.class.getDeclaredClasses())
            .filter(NodeObserver.class::isAssignableFrom)
            .findFirst()
            .orElseThrow();
    for (Method heard : NodeObserver.class.getMethods()) {
      Method passesOn = both.getMethod(heard.getName(), heard.getParameterTypes());
      assertThat(passesOn.getDeclaringClass()).as(heard.getName()).isEqualTo(both);
    }
  }
}
