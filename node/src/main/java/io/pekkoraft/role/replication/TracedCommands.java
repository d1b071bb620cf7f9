package io.pekkoraft.role.replication;

import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.RequestTrace;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** Reports to a command's trace when the leader has appended, stored and committed the command. */
public final class TracedCommands {

  private record Traced(long index, RequestTrace trace) {}

  private final Deque<Traced> notDurable = new ArrayDeque<>();
  private final Deque<Traced> notCommitted = new ArrayDeque<>();

  @SuppressWarnings("ReferenceEquality") // identity is meant
  public void appended(long term, long index, ClientRequest request) {
    RequestTrace trace = request.trace();
    if (trace != RequestTrace.NONE) {
      trace.appended(term, index);
      Traced traced = new Traced(index, trace);
      notDurable.add(traced);
      notCommitted.add(traced);
    }
  }

  /**
   * Must be called before the committed entries are applied, because applying ends their traces.
   */
  public void proceed(long durableIndex, long commitIndex) {
    reached(notDurable, durableIndex, RequestTrace::durable);
    reached(notCommitted, commitIndex, RequestTrace::committed);
  }

  private static void reached(Deque<Traced> waiting, long index, Consumer<RequestTrace> stage) {
    while (!waiting.isEmpty() && waiting.element().index() <= index) {
      stage.accept(waiting.remove().trace());
    }
  }
}
