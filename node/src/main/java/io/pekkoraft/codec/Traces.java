package io.pekkoraft.codec;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.Limits;
import io.pekkoraft.message.RequestTrace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Serializes the trace contexts at the end of a message. There is one context per request, up to
 * the last traced request. Nothing is written if no request is traced.
 */
final class Traces {
  private static final String WHAT = "trace";

  private Traces() {}

  static <T> void write(Output output, List<T> requests, Function<T, String> trace) {
    write(output, requests, trace, false);
  }

  /**
   * @param isFollowed whether another field follows, in which case even a count of 0 is written
   */
  static <T> void write(
      Output output, List<T> requests, Function<T, String> trace, boolean isFollowed) {
    int count = requests.size();
    while (count > 0 && trace.apply(requests.get(count - 1)).isEmpty()) {
      count--;
    }
    if (count > 0 || isFollowed) {
      Fields.writeCount(output, WHAT, count, Limits.MAX_ENTRIES);
      for (T request : requests.subList(0, count)) {
        Fields.writeText(output, WHAT, trace.apply(request), RequestTrace.MAX_CONTEXT_BYTES);
      }
    }
  }

  /**
   * @param requestCount the number of requests in the message
   * @return one context for each request, up to the last traced request
   */
  static List<String> read(Input input, int requestCount) {
    if (Fields.remaining(input) == 0) {
      return List.of();
    }
    int count = Fields.readCount(input, WHAT, requestCount, 1);
    List<String> traces = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      traces.add(Fields.readText(input, WHAT, RequestTrace.MAX_CONTEXT_BYTES));
    }
    return traces;
  }
}
