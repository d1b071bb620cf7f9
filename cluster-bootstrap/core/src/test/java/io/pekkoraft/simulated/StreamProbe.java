package io.pekkoraft.simulated;

import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;

/** Runs a stream in a simulated process, and takes one element at a time. */
final class StreamProbe<T> {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final ApplicationCluster cluster;
  private final String process;
  private final SinkQueueWithCancel<T> queue;

  StreamProbe(ApplicationCluster cluster, String process, Source<T, ?> source) {
    this.cluster = cluster;
    this.process = process;
    Sink<T, SinkQueueWithCancel<T>> sink =
        Sink.<T>queue().addAttributes(Attributes.inputBuffer(1, 1));
    this.queue = cluster.on(process, system -> source.runWith(sink, system));
  }

  private CompletionStage<Optional<T>> pull() {
    return cluster.on(process, system -> queue.pull());
  }

  T next() {
    return cluster.await("an element", LIMIT, pull()).orElseThrow();
  }

  /** Skips the remaining elements, and returns the failure of the stream. */
  Throwable failure() {
    while (true) {
      Optional<Throwable> failure =
          cluster.await(
              "the failure of the stream",
              LIMIT,
              pull()
                  .handle((element, thrown) ->
                      thrown == null && element.isEmpty()
                          ? Optional.of(new AssertionError("the stream has completed"))
                          : Optional.ofNullable(thrown)));
      if (failure.isPresent()) {
        return failure.get();
      }
    }
  }

  void cancel() {
    cluster.machine(process).run(queue::cancel);
  }
}
