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
  void another_process_reads_the_span_and_the_state_of_its_vendors() {
    Span span = span(TraceState.builder().put("one", "a b").put("two", "c").build());
    SpanContext read = read(TraceContext.write(span));
    assertThat(read.getSpanId()).isEqualTo(span.getSpanContext().getSpanId());
    assertThat(read.getTraceId()).isEqualTo(span.getSpanContext().getTraceId());
    assertThat(read.isSampled()).isTrue();
    assertThat(read.getTraceState()).isEqualTo(span.getSpanContext().getTraceState());
  }

  @Test
  void a_long_state_stays_behind() {
    TraceState state =
        TraceState.builder().put("one", "a".repeat(256)).put("two", "b".repeat(256)).build();
    String context = TraceContext.write(span(state));
    assertThat(context.length()).isLessThan(RequestTrace.MAX_CONTEXT_BYTES);
    assertThat(read(context).isSampled()).isTrue();
    assertThat(read(context).getTraceState().isEmpty()).isTrue();
  }

  @Test
  void what_is_no_context_names_no_span() {
    assertThat(read("anything at all").isValid()).isFalse();
    assertThat(read(" ").isValid()).isFalse();
    assertThat(read("00-0123456789abcdef0123456789abcdef").isValid()).isFalse();
  }
}
