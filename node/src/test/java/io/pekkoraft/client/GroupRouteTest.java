package io.pekkoraft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftGroup;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/**
 * Tests which epoch a {@link GroupRoute} reports after its local member has moved to a separately
 * formed group.
 */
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
  void the_route_adopts_the_new_epoch_if_its_node_is_the_only_configured_member() {
    assertThat(epochAfterReturn(true)).isEqualTo(UNRELATED);
  }

  @Test
  void the_route_keeps_its_epoch_if_other_members_are_configured() {
    assertThat(epochAfterReturn(false)).isEqualTo(FIRST);
  }
}
