package io.pekkoraft.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.role.NodeObserver;
import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;

class NodeObserversTest {

  /**
   * If {@link ObserverPair} did not forward an event to its two observers, the event would not even
   * be logged.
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
