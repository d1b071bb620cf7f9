package io.pekkoraft.testkit.engine;

import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.testkit.Counters;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The rules with which a test drops, duplicates or delays selected messages. They apply in addition
 * to the faults of the network links.
 */
public final class MessageRules {

  /**
   * @param lost whether matching messages are dropped
   * @param copies the number of additional copies to deliver
   * @param delayNanos a fixed delay in addition to that of the link
   * @param upToNanos the upper limit of a further random delay, which reorders messages
   */
  private record Rule(
      Predicate<Envelope> matches, boolean lost, int copies, long delayNanos, long upToNanos) {}

  private final Simulator simulation;
  private final List<Rule> rules = new ArrayList<>();

  MessageRules(Simulator simulation) {
    this.simulation = simulation;
  }

  public void lose(Predicate<Envelope> matches) {
    rules.add(new Rule(matches, true, 0, 0, 0));
  }

  public void copy(Predicate<Envelope> matches, int copies) {
    rules.add(new Rule(matches, false, copies, 0, 0));
  }

  public void delay(Predicate<Envelope> matches, long nanos) {
    rules.add(new Rule(matches, false, 0, nanos, 0));
  }

  public void disorder(Predicate<Envelope> matches, long upToNanos) {
    rules.add(new Rule(matches, false, 0, 0, upToNanos));
  }

  public void clear() {
    rules.clear();
  }

  boolean loses(Envelope envelope) {
    for (int i = 0; i < rules.size(); i++) {
      if (rules.get(i).lost && rules.get(i).matches.test(envelope)) {
        simulation.counters().add(Counters.Kind.DROPPED);
        return true;
      }
    }
    return false;
  }

  int copies(Envelope envelope) {
    int copies = 0;
    for (int i = 0; i < rules.size(); i++) {
      copies += rules.get(i).matches.test(envelope) ? rules.get(i).copies : 0;
    }
    return copies;
  }

  long delayNanos(Envelope envelope) {
    long nanos = 0;
    for (int i = 0; i < rules.size(); i++) {
      Rule rule = rules.get(i);
      if (rule.matches.test(envelope)) {
        nanos += rule.delayNanos;
        nanos += rule.upToNanos > 0 ? simulation.random().nextLong(rule.upToNanos) : 0;
      }
    }
    return nanos;
  }
}
