package io.pekkoraft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.message.ClientMessage;
import io.pekkoraft.transport.artery.Part;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArteryActorTest {
  private static final ActorTestKit KIT = ActorTestKit.create();

  private final List<Object> whole = new ArrayList<>();
  private final List<Part> parts = new ArrayList<>();

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @ParameterizedTest
  @CsvSource({"32 KiB, 32768", "256 KiB, 262144", "2 MiB, 262144"})
  void each_part_fits_the_frames_of_the_sender_and_of_a_receiver_with_the_default_size(
      String frame, int limit) {
    Config config =
        ConfigFactory.parseString("pekko.remote.artery.advanced.maximum-frame-size = " + frame)
            .withFallback(KIT.system().settings().config());
    ArteryActor actor =
        new ArteryActor(
            whole::add,
            part -> parts.add((Part) part),
            config,
            new MessageFrames(KIT.system(), new Drops()),
            "pekko://shop@a:2551",
            "member",
            () -> 1);

    ClientMessage answer = new ClientMessage.Part(1, 1, 600_000, 0, new Bytes(new byte[600_000]));
    actor.tell(new ClientEnvelope("pekko://shop@a:2551", 1, true, answer));

    assertThat(whole).isEmpty();
    assertThat(parts).allMatch(part -> part.bytes().length < limit);
    assertThat(parts.stream().mapToInt(part -> part.bytes().length).sum()).isGreaterThan(600_000);
  }
}
