package io.pekkoraft.tracing;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.RequestTrace;
import io.pekkoraft.message.RequestTracer.Part;
import java.util.Locale;

/** Records the progress of one request in a span. */
final class SpanTrace implements RequestTrace {
  private static final AttributeKey<Long> TERM = AttributeKey.longKey("pekko.raft.term");
  private static final AttributeKey<Long> INDEX = AttributeKey.longKey("pekko.raft.index");
  private static final AttributeKey<String> OUTCOME = AttributeKey.stringKey("pekko.raft.outcome");
  private static final AttributeKey<String> LEADER = AttributeKey.stringKey("pekko.raft.leader");
  private static final AttributeKey<String> ERROR_TYPE = AttributeKey.stringKey("error.type");

  private final Span span;
  private final boolean reads;
  private volatile boolean leads;

  SpanTrace(Span span, Part part) {
    this.span = span;
    this.reads = part == Part.READ || part == Part.CONFIRM;
  }

  @Override
  public String context() {
    return TraceContext.write(span);
  }

  @Override
  public void forwarded(NodeId leader) {
    span.addEvent("forwarded", Attributes.of(LEADER, leader.toString()));
  }

  @Override
  public void appended(long term, long index) {
    leads = true;
    span.setAttribute(TERM, term);
    span.setAttribute(INDEX, index);
    span.addEvent("appended");
  }

  @Override
  public void durable() {
    span.addEvent("durable");
  }

  @Override
  public void committed() {
    span.addEvent("committed");
  }

  @Override
  public void ended(Outcome outcome) {
    if (outcome instanceof Outcome.Committed done) {
      if (leads) {
        span.addEvent("applied");
      }
      span.setAttribute(INDEX, done.index());
      span.setAttribute(OUTCOME, reads ? "answered" : "committed");
    } else {
      String name = name(outcome);
      span.setAttribute(OUTCOME, name);
      span.setAttribute(ERROR_TYPE, name);
      span.setStatus(StatusCode.ERROR, outcome.toString());
    }
    span.end();
  }

  /** Returns the outcome's class name in snake case, such as {@code not_leader}. */
  private static String name(Outcome outcome) {
    return outcome
        .getClass()
        .getSimpleName()
        .replaceAll("(?<=[a-z])(?=[A-Z])", "_")
        .toLowerCase(Locale.ROOT);
  }
}
