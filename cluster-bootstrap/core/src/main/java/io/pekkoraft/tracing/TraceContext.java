package io.pekkoraft.tracing;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The text that identifies a span to other processes: its W3C {@code traceparent}, followed by a
 * space and its {@code tracestate}. The second part is left out if the {@code tracestate} is empty
 * or too long.
 */
final class TraceContext {
  private static final int MAX_STATE_LENGTH = 512;

  private static final String PARENT = "traceparent";
  private static final String STATE = "tracestate";
  private static final W3CTraceContextPropagator W3C = W3CTraceContextPropagator.getInstance();

  private static final TextMapGetter<Map<String, String>> GETTER =
      new TextMapGetter<>() {
        @Override
        @SuppressWarnings("deprecation") // an application may have an older OpenTelemetry
        public Iterable<String> keys(Map<String, String> carrier) {
          return carrier.keySet();
        }

        @Override
        public @Nullable String get(@Nullable Map<String, String> carrier, String key) {
          return carrier == null ? null : carrier.get(key);
        }
      };

  private TraceContext() {}

  static String write(Span span) {
    Map<String, String> fields = new HashMap<>();
    W3C.inject(Context.root().with(span), fields, (_, key, value) -> fields.put(key, value));
    String parent = fields.getOrDefault(PARENT, "");
    String state = fields.getOrDefault(STATE, "");
    return state.isEmpty() || state.length() > MAX_STATE_LENGTH ? parent : parent + ' ' + state;
  }

  /** Parses the text. If it is empty or invalid, the returned context has no span. */
  static Context read(String context) {
    int end = context.indexOf(' ');
    Map<String, String> fields =
        end < 0
            ? Map.of(PARENT, context)
            : Map.of(PARENT, context.substring(0, end), STATE, context.substring(end + 1));
    return W3C.extract(Context.root(), fields, GETTER);
  }
}
