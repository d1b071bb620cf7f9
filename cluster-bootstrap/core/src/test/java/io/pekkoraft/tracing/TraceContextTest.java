package io.pekkoraft.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.pekkoraft.message.RequestTrace;
import org.junit.jupiter.api.Test;

class TraceContextTest {

  private static Span span(TraceState state) {
    return Span.wrap(
        SpanContext.create(
            "0123456789abcdef0123456789abcdef",
            "0123456789abcdef",
            TraceFlags.getSampled(),
            state));
  }

  private static SpanContext read(String context) {
    return Span.fromContext(TraceContext.read(context)).getSpanContext();
  }

  @Test
  void the_span_and_the_trace_state_survive_a_round_trip() {
    Span span = span(TraceState.builder().put("one", "a b").put("two", "c").build());
    SpanContext read = read(TraceContext.write(span));
    assertThat(read.getSpanId()).isEqualTo(span.getSpanContext().getSpanId());
    assertThat(read.getTraceId()).isEqualTo(span.getSpanContext().getTraceId());
    assertThat(read.isSampled()).isTrue();
    assertThat(read.getTraceState()).isEqualTo(span.getSpanContext().getTraceState());
  }

  @Test
  void an_oversized_trace_state_is_omitted() {
    TraceState state =
        TraceState.builder().put("one", "a".repeat(256)).put("two", "b".repeat(256)).build();
    String context = TraceContext.write(span(state));
    assertThat(context.length()).isLessThan(RequestTrace.MAX_CONTEXT_BYTES);
    assertThat(read(context).isSampled()).isTrue();
    assertThat(read(context).getTraceState().isEmpty()).isTrue();
  }

  @Test
  void a_malformed_context_yields_an_invalid_span() {
    assertThat(read("anything at all").isValid()).isFalse();
    assertThat(read(" ").isValid()).isFalse();
    assertThat(read("00-0123456789abcdef0123456789abcdef").isValid()).isFalse();
  }
}
