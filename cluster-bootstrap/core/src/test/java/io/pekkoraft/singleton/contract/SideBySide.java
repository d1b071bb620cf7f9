package io.pekkoraft.singleton.contract;

import io.pekkoraft.testing.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds one cluster for each {@link Form} of singleton. A test acts on all of them at once, and
 * compares them.
 */
final class SideBySide implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofSeconds(40);

  private final List<FormCluster> clusters;

  SideBySide(Path directory, int voters) {
    clusters =
        Stream.of(Form.values()).map(form -> new FormCluster(form, directory, voters)).toList();
  }

  /** Runs the action on all clusters in parallel, and waits for it. */
  void each(Consumer<FormCluster> action) {
    CompletableFuture.allOf(
            clusters.stream()
                .map(cluster ->
                    CompletableFuture.runAsync(
                        () -> action.accept(cluster), task -> new Thread(task).start()))
                .toArray(CompletableFuture[]::new))
        .join();
  }

  /** Waits until the singleton has this history in all forms. */
  void same(String singleton, String history) {
    same(singleton, cluster -> cluster.singleton(singleton).history(), history);
  }

  <T> void same(String what, Function<FormCluster, T> observed, T expected) {
    await(what, observed, form -> expected);
  }

  /**
   * Waits until all forms show their expected values at the same moment. So if one form's value is
   * expected to stay the same, it must still be the same after the other forms' values have
   * changed.
   */
  <T> void differs(Difference row, Function<FormCluster, T> observed, Function<Form, T> expected) {
    await(row.situation(), observed, expected);
  }

  private <T> void await(
      String what, Function<FormCluster, T> observed, Function<Form, T> expected) {
    Map<Form, T> wanted = byForm(cluster -> expected.apply(cluster.form()));
    Waiting.until(
        Waiting.await(what).atMost(PATIENCE),
        () -> byForm(observed).equals(wanted),
        () -> "expected " + wanted + "\nobserved " + byForm(observed));
  }

  private <T> Map<Form, T> byForm(Function<FormCluster, T> value) {
    return new TreeMap<>(clusters.stream().collect(Collectors.toMap(FormCluster::form, value)));
  }

  @Override
  public void close() {
    each(FormCluster::close);
  }
}
