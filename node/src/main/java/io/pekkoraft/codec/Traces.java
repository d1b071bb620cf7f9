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
 * The trace contexts at the end of a message with requests: one for each request, up to the last
 * that is traced. Nothing is written if none is traced.
 */
final class Traces {
  private static final String WHAT = "trace";

  private Traces() {}

  static <T> void write(Output output, List<T> requests, Function<T, String> trace) {
    write(output, requests, trace, false);
  }

  /**
   * @param isFollowed by another field, so that the count is written even if it is 0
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
   * @param most how many requests there are
   * @return those of the first requests; the others have none
   */
  static List<String> read(Input input, int most) {
    if (Fields.remaining(input) == 0) {
      return List.of();
    }
    int count = Fields.readCount(input, WHAT, most, 1);
    List<String> traces = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      traces.add(Fields.readText(input, WHAT, RequestTrace.MAX_CONTEXT_BYTES));
    }
    return traces;
  }
}
