package io.pekkoraft.product;

import io.pekkoraft.structures.Query;
import io.pekkoraft.structures.RaftHolding;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that a lock never has more holders than permits, and that holders are notified of a loss.
 */
final class Holders {
  private static final int POLL_MILLIS = 100;
  private static final int MAX_POLLS_UNTIL_NOTIFIED = 10;

  private final Run run;
  private final String name;
  private final Query where;
  private final int permits;
  private final Map<RaftHolding, AppProcess> holders = new LinkedHashMap<>();
  private final Map<Era, Long> newestTokens = new HashMap<>();

  Holders(Run run, String name, Query where, int permits) {
    this.where = where;
    this.run = run;
    this.name = name;
    this.permits = permits;
  }

  void granted(AppProcess process, RaftHolding holding) {
    holders.put(holding, process);
    process.held.add(holding, where);
    process.then(holding.lost(), lost -> lost(holding));
    if (permits == 1 && holding.isHeld()) {
      Long older = newestTokens.put(run.history.era(), holding.token());
      run.require(
          older == null || older < holding.token(),
          Invariant.ONE_HOLDER,
          () -> "the token " + holding.token() + " of " + name + " follows " + older);
    }
    poll(process, holding, 0);
  }

  void released(RaftHolding holding) {
    holders.remove(holding);
  }

  private void lost(RaftHolding holding) {
    run.story.reached(Situation.HOLDING_LOST);
    run.require(
        !holding.isHeld(),
        Invariant.TRUE_ANSWERS,
        () -> name + " is reported as lost, but is still held");
    holders.remove(holding);
  }

  private void poll(AppProcess process, RaftHolding holding, int pollsNotHeld) {
    if (!holders.containsKey(holding)) {
      return;
    }
    List<Node> nodes = holding();
    run.require(nodes.size() <= permits, Invariant.ONE_HOLDER, () -> nodes + " hold " + name);
    run.require(
        pollsNotHeld < MAX_POLLS_UNTIL_NOTIFIED,
        Invariant.HOLDER_LEARNS,
        () -> process.node + " no longer holds " + name + ", and was not told");
    int next = holding.isHeld() ? 0 : pollsNotHeld + 1;
    process.after(POLL_MILLIS, () -> poll(process, holding, next));
  }

  List<Node> holding() {
    holders.values().removeIf(process -> !process.isRunning());
    return holders.entrySet().stream()
        .filter(holder -> holder.getKey().isHeld())
        .map(holder -> holder.getValue().node)
        .toList();
  }
}
