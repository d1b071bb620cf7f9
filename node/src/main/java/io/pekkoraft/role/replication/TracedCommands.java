package io.pekkoraft.role.replication;

import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.RequestTrace;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** Tells the traces of commands how far these are on their way through this leader. */
public final class TracedCommands {

  private record Traced(long index, RequestTrace trace) {}

  private final Deque<Traced> notDurable = new ArrayDeque<>();
  private final Deque<Traced> notCommitted = new ArrayDeque<>();

  public void appended(long term, long index, ClientRequest request) {
    RequestTrace trace = request.trace();
    if (trace != RequestTrace.NONE) {
      trace.appended(term, index);
      Traced traced = new Traced(index, trace);
      notDurable.add(traced);
      notCommitted.add(traced);
    }
  }

  /** To be called before the state machine is given what is committed, which ends the traces. */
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
