package io.pekkoraft.tracing;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.pekkoraft.message.RequestTrace;
import io.pekkoraft.message.RequestTracer;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** Starts the spans for one group's requests in this process. */
final class GroupTracer implements RequestTracer {
  private static final AttributeKey<String> GROUP = AttributeKey.stringKey("pekko.raft.group");
  private static final AttributeKey<String> NODE = AttributeKey.stringKey("pekko.raft.node");

  private final Tracer tracer;
  private final String group;
  private final String member;
  private final Map<Part, String> names = new EnumMap<>(Part.class);

  /**
   * @param member the id of the local member; empty in a remote client
   */
  GroupTracer(Tracer tracer, String group, String member) {
    this.tracer = tracer;
    this.group = group;
    this.member = member;
    for (Part part : Part.values()) {
      names.put(part, "raft " + part.name().toLowerCase(Locale.ROOT) + " " + group);
    }
  }

  @Override
  public boolean isTraced() {
    return Span.current().getSpanContext().isSampled();
  }

  @Override
  public RequestTrace asked(Part part) {
    return begin(part, SpanKind.CLIENT, Context.current());
  }

  @Override
  public RequestTrace heard(Part part, String context) {
    return context.isEmpty()
        ? RequestTrace.NONE
        : begin(part, SpanKind.SERVER, TraceContext.read(context));
  }

  /** Starts a span only if the parent span is sampled. */
  private RequestTrace begin(Part part, SpanKind kind, Context parent) {
    if (!Span.fromContext(parent).getSpanContext().isSampled()) {
      return RequestTrace.NONE;
    }
    SpanBuilder builder =
        tracer
            .spanBuilder(names.getOrDefault(part, group))
            .setSpanKind(kind)
            .setParent(parent)
            .setAttribute(GROUP, group);
    if (!member.isEmpty()) {
      builder.setAttribute(NODE, member);
    }
    Span span = builder.startSpan();
    return span.isRecording() ? new SpanTrace(span, part) : RequestTrace.NONE;
  }

  @Override
  public <T, R> Function<T, R> carried(Function<T, R> next) {
    Context here = Context.current();
    return Span.fromContext(here).getSpanContext().isSampled() ? here.wrapFunction(next) : next;
  }
}
