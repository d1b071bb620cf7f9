package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.cluster.formation.FormationEvent;
import io.pekkoraft.journal.protocol.PausedOffset;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.junit.jupiter.api.Test;

/**
 * Pekko logs only a limited number of dead letters, so Raft's messages to a stopped member must not
 * be logged. They would crowd out the application's own dead letters.
 */
class DeadLettersTest {

  @Test
  void protocol_messages_are_not_logged_as_dead_letters() throws ClassNotFoundException {
    Config bindings =
        ConfigFactory.defaultReference().getConfig("pekko.actor.serialization-bindings");
    List<String> messageTypes = new ArrayList<>();
    for (var binding : bindings.entrySet()) {
      String name = ConfigUtil.splitPath(binding.getKey()).get(0);
      boolean isStored =
          binding.getValue().unwrapped().equals("pekko-raft-journal")
              || name.equals(FormationEvent.class.getName())
              || name.equals(PausedOffset.class.getName());
      boolean isForApplication =
          name.equals(RaftRequestException.class.getName()) || name.contains(".example.");
      if (name.startsWith("io.pekkoraft.") && !isStored && !isForApplication) {
        messageTypes.add(name);
        assertThat(DeadLetterSuppression.class).isAssignableFrom(Class.forName(name));
      }
    }
    assertThat(messageTypes).contains("io.pekkoraft.message.NodeCommand$Envelope");
  }
}
