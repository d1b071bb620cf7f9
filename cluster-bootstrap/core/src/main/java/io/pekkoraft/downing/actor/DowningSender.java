package io.pekkoraft.downing.actor;

import io.pekkoraft.downing.DowningMessage;
import io.pekkoraft.transport.Transport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends downing messages to the {@link ArbiterActor}s and {@link AgentActor}s of any process. Each
 * instance is used by a single actor.
 */
final class DowningSender {
  private static final Logger LOG = LoggerFactory.getLogger(DowningSender.class);
  private static final int MAX_RECIPIENTS = 2000;

  private final Transport transport;
  private final String self;
  private final Map<List<String>, Transport.Recipient> recipients = new HashMap<>();

  DowningSender(ActorSystem<?> system) {
    this.transport = Transport.of(system);
    this.self = system.address().toString();
  }

  void send(String process, String actor, boolean relayed, DowningMessage message) {
    if (recipients.size() >= MAX_RECIPIENTS) {
      recipients.clear();
    }
    try {
      recipients
          .computeIfAbsent(List.of(process, actor), key -> transport.recipient(process, actor))
          .tell(new DowningEnvelope(self, relayed, message));
    } catch (IllegalArgumentException noAddress) {
      LOG.debug("nothing can be sent to '{}': {}", process, noAddress.toString());
    }
  }
}
