package io.pekkoraft.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.role.context.NodeObserver;
import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;

class NodeObserversTest {

  /**
   * {@link ObserverPair} must forward every event to its two observers. One of them writes the log
   * lines, so an event that is not forwarded would not even be logged.
   */
  @Test
  void the_combined_observer_overrides_every_method() throws NoSuchMethodException {
    Class<?> both = ObserverPair.class;
    for (Method heard : NodeObserver.class.getMethods()) {
      Method passesOn = both.getMethod(heard.getName(), heard.getParameterTypes());
      assertThat(passesOn.getDeclaringClass()).as(heard.getName()).isEqualTo(both);
    }
  }
}
