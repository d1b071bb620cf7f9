package io.pekkoraft.persistence;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/**
 * Runs the tests of {@link JournalContractTest} with the setting {@code direct-replies} off. Write
 * requests are then answered by Pekko's journal actor, and not directly by the plug-in.
 */
@Tag("slow")
class JournalContractByPekkosRepliesTest extends JournalContractTest {
  @Override
  Map<String, Object> more() {
    Map<String, Object> more = new HashMap<>(super.more());
    more.put("pekko-raft.persistence.journal.direct-replies", false);
    return more;
  }
}
