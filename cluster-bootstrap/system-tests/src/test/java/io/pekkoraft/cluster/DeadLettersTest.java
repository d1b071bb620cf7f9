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

/** What members send to one that is down. */
class DeadLettersTest {

  @Test
  void what_members_say_does_not_hide_the_dead_letters_of_the_application()
      throws ClassNotFoundException {
    Config bindings =
        ConfigFactory.defaultReference().getConfig("pekko.actor.serialization-bindings");
    List<String> said = new ArrayList<>();
    for (var binding : bindings.entrySet()) {
      String name = ConfigUtil.splitPath(binding.getKey()).get(0);
      boolean isStored =
          binding.getValue().unwrapped().equals("pekko-raft-journal")
              || name.equals(FormationEvent.class.getName())
              || name.equals(PausedOffset.class.getName());
      boolean isForApplication =
          name.equals(RaftRequestException.class.getName()) || name.contains(".example.");
      if (name.startsWith("io.pekkoraft.") && !isStored && !isForApplication) {
        said.add(name);
        assertThat(DeadLetterSuppression.class).isAssignableFrom(Class.forName(name));
      }
    }
    assertThat(said).contains("io.pekkoraft.message.NodeCommand$Envelope");
  }
}
