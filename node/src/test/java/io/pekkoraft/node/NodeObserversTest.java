package io.pekkoraft.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.role.NodeObserver;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NodeObserversTest {

  /** What is not passed on is heard by nobody, the log included. */
  @Test
  void all_that_a_node_decides_reaches_every_observer() throws NoSuchMethodException {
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
