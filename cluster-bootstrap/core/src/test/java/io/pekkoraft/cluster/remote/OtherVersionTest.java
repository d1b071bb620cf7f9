package io.pekkoraft.cluster.remote;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests administration requests between processes with different format versions. */
class OtherVersionTest {
  private static final int OTHER = AdminCodec.VERSION + 1;
  private static final Duration SOON = Duration.ofSeconds(20);

  private final ActorSystem<Void> ours = start();
  private final ActorSystem<Void> another = start();
  private final CompletableFuture<AdminMessage> answered = new CompletableFuture<>();

  private static ActorSystem<Void> start() {
    return ActorSystem.create(
        Behaviors.empty(),
        "shop",
        ConfigFactory.parseString(
                """
                include classpath("pekko-raft-application.conf")
                pekko.loglevel = ERROR
                pekko.actor.provider = remote
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                """)
            .withFallback(ConfigFactory.load()));
  }

  @AfterEach
  void stop() {
    for (ActorSystem<Void> system : List.of(ours, another)) {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  private static String address(ActorSystem<?> system) {
    return ((ExtendedActorSystem) Adapter.toClassic(system))
        .provider()
        .getDefaultAddress()
        .toString();
  }

  private void tell(long number, boolean isAnswer) {
    Transport.of(another)
        .recipient(address(ours), RemoteAdmin.NAME)
        .tell(
            new AdminMessage(
                address(another), number, OTHER, isAnswer, new Bytes(new byte[] {99})));
  }

  @Test
  void a_version_mismatch_is_reported_in_both_directions() throws Exception {
    RemoteAdmin questions = RemoteAdmin.of(ours);
    var unused =
        Transport.of(another)
            .start(
                Behaviors.<AdminMessage>receiveMessage(sent -> {
                  if (sent.isAnswer()) {
                    answered.complete(sent);
                  } else {
                    tell(sent.number(), true);
                  }
                  return Behaviors.same();
                }),
                RemoteAdmin.NAME,
                Props.empty(),
                AdminMessage.class,
                AdminMessage::process);

    assertThat(questions.ask(address(another), new RemoteQuestion.Groups(), SOON))
        .failsWithin(SOON)
        .withThrowableOfType(ExecutionException.class)
        .havingCause()
        .isInstanceOf(UnsupportedOperationException.class)
        .withMessageContaining(
            address(another) + " has another version of pekko-raft: it speaks version " + OTHER);

    tell(5, false);
    AdminMessage answer = answered.get(SOON.toSeconds(), TimeUnit.SECONDS);
    assertThat(answer.number()).isEqualTo(5);
    assertThat(answer.version()).isEqualTo(AdminCodec.VERSION);
  }
}
