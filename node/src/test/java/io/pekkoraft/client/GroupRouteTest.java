package io.pekkoraft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftGroup;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The member of the route's process comes back in a group that was formed separately. */
class GroupRouteTest {
  private static final long FIRST = 1;
  private static final long UNRELATED = 2;

  private long epochAfterReturn(boolean listsOnlyItself) {
    AtomicLong epoch = new AtomicLong(FIRST);
    GroupRoute route =
        new GroupRoute(
            "group",
            listsOnlyItself,
            new byte[0],
            epochs -> {
              throw new AssertionError("no request is sent");
            },
            new ManualScheduler());
    route.use(
        (RaftGroup)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {RaftGroup.class},
                (self, method, arguments) -> epoch.get()));
    epoch.set(UNRELATED);
    return route.epoch();
  }

  @Test
  void the_route_follows_a_sole_founder_that_gives_up_its_second_group() {
    assertThat(epochAfterReturn(true)).isEqualTo(UNRELATED);
  }

  @Test
  void the_route_follows_no_other_member() {
    assertThat(epochAfterReturn(false)).isEqualTo(FIRST);
  }
}
