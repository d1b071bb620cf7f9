package io.pekkoraft.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.session.Session.Location;
import io.pekkoraft.session.Session.Offer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.MailboxSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the life cycle of a singleton's instance, and the proxy's behavior at each stage. */
@Tag("pekko-internals")
@Tag("slow")
class TenureTest {
  private static final String NAME = "singleton/one";
  private static final Duration SHORT = Duration.ofMillis(80);

  private final ActorTestKit kit =
      ActorTestKit.create(
          ConfigFactory.parseString(
                  """
                  pekko-raft.singleton.buffer-size = 3
                  blocking-mailbox {
                    mailbox-type = org.apache.pekko.dispatch.BoundedMailbox
                    mailbox-capacity = 1
                    mailbox-push-timeout-time = 10 s
                  }
                  """)
              .withFallback(ConfigFactory.load()));
  private final TestProbe<String> heard = kit.createTestProbe(String.class);
  private final ScriptedSession session = new ScriptedSession();
  private final RaftSingleton singletons = new RaftSingleton(kit.system(), session, () -> false);
  private final CountDownLatch handlerMayReturn = new CountDownLatch(1);
  private final BlockingQueue<OptionalLong> tokenAtTheStart = new LinkedBlockingQueue<>();
  private ActorRef<String> proxy = heard.ref();

  @BeforeEach
  void init() {
    proxy =
        singletons.init(
            RaftSingletonActor.of(this::instance, "one").withStopMessage("stop, please"));
    await(() -> assertThat(session.offers).containsKey(NAME));
  }

  @AfterEach
  void stop() {
    handlerMayReturn.countDown();
    kit.shutdownTestKit();
  }

  /**
   * Returns a behavior that reports each message together with the instance's token, and stops only
   * on "stop".
   */
  private Behavior<String> instance(FencingToken token) {
    return Behaviors.setup(context -> {
      tokenAtTheStart.add(status().token());
      say(token, "started");
      return Behaviors.receive(String.class)
          .onMessageEquals("stop", Behaviors::stopped)
          .onMessageEquals("fail", TenureTest::fail)
          .onMessageEquals("hang", this::hang)
          .onMessage(String.class, message -> say(token, message))
          .onSignal(PostStop.class, stopped -> say(token, "stopped"))
          .build();
    });
  }

  private Behavior<String> say(FencingToken token, String text) {
    heard.ref().tell(token.value() + " " + text);
    return Behaviors.same();
  }

  private static Behavior<String> fail() {
    throw new IllegalStateException("as the test asked for");
  }

  private Behavior<String> hang() throws InterruptedException {
    heard.ref().tell("hangs");
    handlerMayReturn.await();
    return Behaviors.same();
  }

  @Test
  void an_assigned_singleton_starts_with_its_token_and_the_proxy_finds_it() throws Exception {
    proxy.tell("early");
    await(() -> assertThat(status().buffered()).isEqualTo(1));
    Location location = assign(7);
    assertThat(location.token()).isEqualTo(7);
    assertThat(location.actorPath()).contains("/7#");
    heard.expectMessage("7 started");
    assertThat(tokenAtTheStart.poll(20, TimeUnit.SECONDS)).isEqualTo(OptionalLong.of(7));
    assertThat(status().token()).isEqualTo(OptionalLong.of(7));
    session.located(NAME, Optional.of(location));
    heard.expectMessage("7 early");
    proxy.tell("late");
    heard.expectMessage("7 late");
    assertThat(status().actingAt()).contains(location.actorPath());
  }

  @Test
  void an_instance_whose_lease_is_over_before_it_starts_does_not_start() throws Exception {
    offer().assigned(7);
    assertThat(session.acting.poll(20, TimeUnit.SECONDS)).isNotNull();
    await(() -> assertThat(status().paused()).isTrue());
    heard.expectNoMessage(SHORT);
    offer().lost(7);
    await(() -> assertThat(status().token()).isEmpty());
    heard.expectNoMessage(SHORT);
  }

  @Test
  void the_token_is_released_only_when_the_instance_has_stopped() throws Exception {
    session.located(NAME, Optional.of(assign(7)));
    heard.expectMessage("7 started");
    offer().handOver(7);
    heard.expectMessage("7 stop, please");
    heard.expectNoMessage(SHORT);
    assertThat(session.released).isEmpty();
    instanceOf(7).tell("stop");
    heard.expectMessage("7 stopped");
    assertThat(session.released.poll(20, TimeUnit.SECONDS)).isEqualTo(7);
  }

  @Test
  void the_token_is_not_released_while_a_handler_is_running() throws Exception {
    session.located(NAME, Optional.of(assign(7)));
    proxy.tell("hang");
    heard.expectMessage("7 started");
    heard.expectMessage("hangs");
    offer().handOver(7);
    heard.expectNoMessage(SHORT);
    assertThat(session.released).isEmpty();
    handlerMayReturn.countDown();
    heard.expectMessage("7 stop, please");
    instanceOf(7).tell("stop");
    assertThat(session.released.poll(20, TimeUnit.SECONDS)).isEqualTo(7);
  }

  @Test
  void messages_sent_during_a_handover_go_to_the_successor() throws Exception {
    session.located(NAME, Optional.of(assign(7)));
    proxy.tell("one");
    heard.expectMessage("7 started");
    heard.expectMessage("7 one");
    offer().handOver(7);
    heard.expectMessage("7 stop, please");
    proxy.tell("two");
    ActorRef<Object> tenure = tenure(7); // A remote proxy with a stale location sends here.
    tenure.tell("three");
    await(() -> assertThat(status().buffered()).isEqualTo(2));
    instanceOf(7).tell("stop");
    heard.expectMessage("7 stopped");
    session.located(NAME, Optional.of(assign(9)));
    heard.expectMessage("9 started");
    heard.expectMessage("9 two");
    heard.expectMessage("9 three");
    tenure.tell("very late");
    heard.expectMessage("9 very late");
  }

  @Test
  void an_instance_that_lost_its_lease_handles_no_more_messages() throws Exception {
    session.located(NAME, Optional.of(assign(7)));
    proxy.tell("hang");
    heard.expectMessage("7 started");
    heard.expectMessage("hangs");
    instanceOf(7).tell("behind it");
    session.holdNothing(NAME);
    offer().lapsed(7);
    proxy.tell("after the end of the lease");
    await(() -> assertThat(status().kept()).isEqualTo(2));
    offer().lost(7);
    handlerMayReturn.countDown();
    heard.expectMessage("7 stopped");
    session.located(NAME, Optional.of(assign(9))); // assign() waits until instance 7 has stopped.
    assertThat(session.released).isEmpty();
    heard.expectMessage("9 started");
    heard.expectMessage("9 after the end of the lease");
    heard.expectNoMessage(SHORT); // "behind it" is dropped: it did not come through a proxy.
  }

  @Test
  void an_instance_that_lost_its_lease_stops_although_senders_wait_for_room_in_its_mailbox()
      throws Exception {
    String name = "singleton/full";
    singletons.init(
        RaftSingletonActor.of(this::instance, "full")
            .withProps(MailboxSelector.fromConfig("blocking-mailbox")));
    session.hold(name, 7);
    session.offered(name).assigned(7);
    heard.expectMessage("7 started");
    session.holdNothing(name);
    session.offered(name).lapsed(7);
    await(() -> assertThat(singletons.status("full").orElseThrow().paused()).isTrue());
    List.of("a", "b", "c").forEach(resolve("/user/pekko-raft-singleton-host-full/7")::tell);
    await(() -> assertThat(singletons.status("full").orElseThrow().kept()).isOne());
    session.offered(name).lost(7);
    heard.expectMessage("7 stopped");
    session.located(name, Optional.of(at(heard, 9)));
    assertThat(heard.receiveSeveralMessages(3)).containsExactlyInAnyOrder("a", "b", "c");
  }

  @Test
  void a_successor_on_the_same_host_waits_until_the_old_instance_has_stopped() throws Exception {
    session.located(NAME, Optional.of(assign(7)));
    proxy.tell("hang");
    heard.expectMessage("7 started");
    heard.expectMessage("hangs");
    session.holdNothing(NAME);
    offer().lost(7);
    session.hold(NAME, 9);
    offer().assigned(9);
    heard.expectNoMessage(SHORT);
    assertThat(session.acting).isEmpty();
    handlerMayReturn.countDown();
    heard.expectMessage("7 stopped");
    heard.expectMessage("9 started");
  }

  @Test
  void a_handover_releases_the_token_at_once_if_its_instance_has_not_started() throws Exception {
    session.located(NAME, Optional.of(assign(7)));
    proxy.tell("hang");
    heard.expectMessage("7 started");
    heard.expectMessage("hangs");
    session.holdNothing(NAME);
    offer().lost(7);
    offer().assigned(9);
    offer().handOver(9);
    assertThat(session.released.poll(20, TimeUnit.SECONDS)).isEqualTo(9);
    handlerMayReturn.countDown();
    heard.expectMessage("7 stopped");
    heard.expectNoMessage(SHORT);
  }

  @Test
  void a_paused_instance_keeps_its_messages_and_resumes_when_its_lease_is_valid_again()
      throws Exception {
    session.located(NAME, Optional.of(assign(7)));
    heard.expectMessage("7 started");
    session.holdNothing(NAME);
    offer().lapsed(7);
    await(() -> assertThat(status().paused()).isTrue());
    proxy.tell("one");
    proxy.tell("two");
    await(() -> assertThat(status().kept()).isEqualTo(2));
    heard.expectNoMessage(SHORT);
    session.hold(NAME, 7); // The instance must notice its valid lease without a call of resumed().
    heard.expectMessage("7 one");
    heard.expectMessage("7 two");
    await(() -> assertThat(status().paused()).isFalse());
    assertThat(status().pauses()).isEqualTo(1);
    assertThat(status().kept()).isZero();
  }

  @Test
  void a_paused_instance_keeps_more_messages_than_fit_into_the_proxys_buffer() throws Exception {
    session.located(NAME, Optional.of(assign(7)));
    heard.expectMessage("7 started");
    session.holdNothing(NAME);
    for (int i = 0; i < 5; i++) {
      proxy.tell("message " + i);
    }
    await(() -> assertThat(status().kept()).isEqualTo(5));
    session.hold(NAME, 7);
    offer().resumed(7);
    for (int i = 0; i < 5; i++) {
      heard.expectMessage("7 message " + i);
    }
  }

  @Test
  void an_instance_that_stops_itself_is_not_restarted_until_the_singleton_moves() throws Exception {
    session.located(NAME, Optional.of(assign(7)));
    heard.expectMessage("7 started");
    proxy.tell("stop");
    heard.expectMessage("7 stopped");
    await(() -> assertThat(status().token()).isEmpty());
    proxy.tell("one");
    heard.expectNoMessage(SHORT);
    assertThat(session.released).isEmpty();
    offer().handOver(7);
    assertThat(session.released.poll(20, TimeUnit.SECONDS)).isEqualTo(7);
    session.located(NAME, Optional.of(assign(9)));
    heard.expectMessage("9 started");
    heard.expectMessage("9 one");
  }

  @Test
  void a_failed_instance_is_not_restarted_until_the_singleton_moves() throws Exception {
    session.located(NAME, Optional.of(assign(7)));
    heard.expectMessage("7 started");
    proxy.tell("fail");
    heard.expectMessage("7 stopped");
    await(() -> assertThat(status().token()).isEmpty());
    proxy.tell("one");
    await(() -> assertThat(status().buffered()).isEqualTo(1));
    offer().lost(7);
    session.located(NAME, Optional.of(assign(9)));
    heard.expectMessage("9 started");
    heard.expectMessage("9 one");
  }

  @Test
  void the_proxy_keeps_the_newest_messages_while_no_instance_is_active() throws Exception {
    for (int i = 0; i < 5; i++) {
      proxy.tell("message " + i);
    }
    await(() -> assertThat(status().dropped()).isEqualTo(2));
    await(() -> assertThat(status().buffered()).isEqualTo(3));
    session.located(NAME, Optional.of(assign(7)));
    heard.expectMessage("7 started");
    for (int i = 2; i < 5; i++) {
      heard.expectMessage("7 message " + i);
    }
    assertThat(status().buffered()).isZero();
  }

  @Test
  void the_proxy_uses_the_latest_location_even_if_its_token_is_lower() {
    TestProbe<String> seven = kit.createTestProbe(String.class);
    TestProbe<String> nine = kit.createTestProbe(String.class);
    session.located(NAME, Optional.of(at(seven, 7)));
    proxy.tell("one");
    seven.expectMessage("one");
    session.located(NAME, Optional.of(at(nine, 9)));
    proxy.tell("two");
    nine.expectMessage("two");
    session.located(NAME, Optional.empty());
    proxy.tell("three");
    session.located(
        NAME, Optional.of(at(seven, 7))); // A token can be lower after the group was formed again.
    seven.expectMessage("three");
  }

  @Test
  void the_proxy_ignores_the_location_of_a_local_instance_that_has_ended() throws Exception {
    Location seven = assign(7);
    session.located(NAME, Optional.of(seven));
    proxy.tell("stop");
    heard.expectMessage("7 started");
    heard.expectMessage("7 stopped");
    await(() -> assertThat(status().actingAt()).isEmpty());
    session.located(NAME, Optional.of(seven));
    proxy.tell("one");
    await(() -> assertThat(status().buffered()).isEqualTo(1));
  }

  private Location at(TestProbe<String> probe, long token) {
    return new Location(
        token, ActorRefResolver.get(kit.system()).toSerializationFormat(probe.ref()));
  }

  private Location assign(long token) throws InterruptedException {
    session.hold(NAME, token);
    offer().assigned(token);
    Location location = session.acting.poll(20, TimeUnit.SECONDS);
    assertThat(location).isNotNull();
    return location;
  }

  private Offer offer() {
    return session.offered(NAME);
  }

  private ActorRef<Object> tenure(long token) {
    return resolve("/user/pekko-raft-singleton-host-one/" + token);
  }

  private ActorRef<Object> instanceOf(long token) {
    return resolve("/user/pekko-raft-singleton-host-one/" + token + "/instance");
  }

  private ActorRef<Object> resolve(String path) {
    return ActorRefResolver.get(kit.system()).resolveActorRef(kit.system().address() + path);
  }

  private SingletonStatus status() {
    return singletons.status("one").orElseThrow();
  }

  private void await(Runnable assertion) {
    heard.awaitAssert(
        Duration.ofSeconds(20),
        () -> {
          assertion.run();
          return true;
        });
  }
}
