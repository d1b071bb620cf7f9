package io.pekkoraft.persistence;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** Runs the journal contract with direct replies off, so that Pekko answers the write requests. */
@Tag("slow")
class JournalContractByPekkosRepliesTest extends JournalContractTest {
  @Override
  Map<String, Object> more() {
    Map<String, Object> more = new HashMap<>(super.more());
    more.put("pekko-raft.persistence.journal.direct-replies", false);
    return more;
  }
}
