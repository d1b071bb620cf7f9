package io.pekkoraft.testkit.fullstack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.Picture;
import io.pekkoraft.testkit.engine.Pictures;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Checks that a {@link Picture}, the HTML diagram of a full-stack run, matches the events that
 * occurred.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class WorldPictureTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final FullStackCluster cluster = FullStackCluster.of(3, 1, RegisterMachine::new);

  /**
   * Parses the page's table of messages. The columns are: kind, sender, receiver, send time,
   * sending step, fate (such as delivered or lost), end time, receiving step, and flags.
   */
  private static List<long[]> messages(Picture picture) {
    String html = picture.html();
    String rows = html.substring(html.indexOf("\"messages\":["), html.indexOf("\"steps\":["));
    Matcher row = Pattern.compile("\\n\\[((?:-?\\d+,){9})").matcher(rows);
    List<long[]> messages = new ArrayList<>();
    while (row.find()) {
      String[] numbers = row.group(1).split(",", 0);
      long[] message = new long[numbers.length];
      for (int i = 0; i < numbers.length; i++) {
        message[i] = Long.parseLong(numbers[i]);
      }
      messages.add(message);
    }
    return messages;
  }

  private static long count(Picture picture, int fate, int flag) {
    return messages(picture).stream()
        .filter(message -> message[5] == fate && (message[8] & flag) == flag)
        .count();
  }

  @Test
  void every_message_is_an_arrow_that_shows_its_sender_receiver_and_delay() {
    Picture picture = cluster.world().picture();
    List<Flight> sent = new ArrayList<>();
    cluster.world().network().onSend(sent::add);
    cluster.commit(new byte[] {7}, TIMEOUT);
    cluster.elapse(Duration.ofMillis(500));
    List<long[]> arrows = messages(picture);
    assertThat(arrows).hasSameSizeAs(sent).hasSizeGreaterThan(20);
    for (int i = 0; i < sent.size(); i++) {
      long[] arrow = arrows.get(i);
      assertThat(arrow[1]).isEqualTo(cluster.names().indexOf(sent.get(i).from().name()));
      assertThat(arrow[2]).isEqualTo(cluster.names().indexOf(sent.get(i).to().name()));
      assertThat(arrow[4]).as("the step that sent the message").isNotNegative();
      if (arrow[5] == 1) {
        assertThat(arrow[6] - arrow[3]).isBetween(100_000L, 1_000_000L);
      }
    }
    assertThat(picture.html())
        .contains("PRE_CANDIDATE -\\u003e CANDIDATE in term", "committed at")
        .as("the picture shows the role, log, commit and disk fields, each under its number")
        .containsPattern("\\d,1,\"LEADER\"")
        .containsPattern("\\d,5,\"2@1\"")
        .containsPattern("\\d,6,2")
        .containsPattern("\\d,8,2");
  }

  @Test
  void lost_held_duplicated_queued_and_undeliverable_messages_are_distinguished() {
    String leader = cluster.awaitLeader();
    String follower = cluster.others(leader).get(0);
    Picture picture = cluster.world().picture();
    Network network = cluster.world().network();
    cluster.cutOneWay(leader, follower);
    cluster.elapse(Duration.ofMillis(250));
    assertThat(count(picture, 2, 0)).as("lost").isBetween(2L, 3L);
    cluster.heal();
    cluster.elapse(Duration.ofSeconds(2)); // until the dead connection is replaced
    network.hold(flight -> flight.is(Heartbeat.class) && flight.to().name().equals(follower));
    cluster.elapse(Duration.ofMillis(250));
    assertThat(count(picture, 3, 2)).as("held").isBetween(2L, 3L);
    network.releaseAll();
    network.holdNothing();
    cluster.elapse(Duration.ofMillis(10));
    assertThat(count(picture, 3, 0)).as("still held").isZero();
    assertThat(count(picture, 1, 2)).as("released").isBetween(2L, 3L);
    network.duplicate(1);
    cluster.elapse(Duration.ofMillis(150));
    network.duplicate(0);
    assertThat(count(picture, 1, 1)).as("copies").isPositive();
    cluster.machine(follower).pause();
    cluster.elapse(Duration.ofMillis(250));
    cluster.machine(follower).resume();
    cluster.elapse(Duration.ofMillis(10));
    assertThat(count(picture, 1, 4)).as("waited").isPositive();
    cluster.machine(follower).pause();
    cluster.elapse(Duration.ofMillis(250));
    cluster.machine(follower).kill();
    assertThat(count(picture, 4, 4)).as("queued, then undeliverable").isPositive();
    cluster.elapse(Duration.ofMillis(250));
    assertThat(count(picture, 4, 0)).as("undeliverable").isGreaterThan(count(picture, 4, 4));
    assertThat(picture.html())
        .contains("cut " + leader + " -\\u003e " + follower, "pauses", "goes on", "is killed");
  }

  private static final FullStackPlan SMALL =
      FullStackPlan.of(3).withFaultsFor(1_000).withClients(2);

  @Test
  void recording_does_not_change_a_run_and_the_picture_is_reproducible() {
    FullStackSwarm.Result plain = FullStackSwarm.run(SMALL, "");
    List<String> pages = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      Pictures.beginScenario();
      assertThat(FullStackSwarm.run(SMALL, "")).isEqualTo(plain);
      pages.add(Objects.requireNonNull(Pictures.endScenario()).html());
    }
    assertThat(pages.get(0)).isEqualTo(pages.get(1)).contains("LEADER", "is proposed");
  }

  /** Deliberately faulty: replies depend on a static counter that all instances share. */
  private static final class Careless extends RegisterMachine {
    private static final AtomicInteger ALL = new AtomicInteger();

    @Override
    public byte[] apply(long index, byte[] command) {
      return new byte[] {(byte) ALL.incrementAndGet()};
    }
  }

  @Test
  void a_failed_run_is_repeated_to_record_a_picture_of_the_violation() throws IOException {
    assertThatThrownBy(() ->
            Pictures.of(
                "careless of WorldPictureTest",
                () -> {
                  Careless.ALL.set(0);
                  FullStackCluster careless = FullStackCluster.of(3, 1, Careless::new);
                  careless.commit(new byte[] {7}, TIMEOUT);
                  careless.elapse(TIMEOUT);
                  return careless;
                }))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("I5")
        .hasMessageContaining("picture: ");
    assertThat(Files.readString(Pictures.file("careless of WorldPictureTest")))
        .contains("\"invariant\":\"I5 all state machines agree\"", "VoteReply", "seed 1");
  }

  @Test
  void the_picture_shows_when_an_instance_with_a_later_token_takes_over() {
    Instances instances = Instances.of("one");
    List<ActorRef<String>> actors = new ArrayList<>();
    ApplicationCluster application =
        ApplicationTestKit.of(system ->
                actors.add(
                    system.systemActorOf(
                        instances.observed(actors.size() + 1, Behaviors.<String>ignore()),
                        "instance",
                        Props.empty())))
            .processes(1)
            .start();
    Picture picture = application.world().picture();
    application.elapse(TIMEOUT);
    application.crash("a");
    application.start("a");
    application.elapse(TIMEOUT);
    assertThat(picture.html()).contains("one begins, token 2", "\"one 2\"");
    assertThat(actors).hasSize(2);
  }
}
