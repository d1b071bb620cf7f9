package io.pekkoraft.bench;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A set of {@link LoadProcess}es. Each load is divided evenly among the processes that write. */
final class LoadProcesses implements Contender, AutoCloseable {
  private final List<MemberHandle> processes = new ArrayList<>();
  private final List<ProcessHandle> servers;
  private final int writing;

  /** Counts the loads of each size, so that a load with one writer rotates among the processes. */
  private final Map<Integer, Integer> loads = new HashMap<>();

  /**
   * Starts a process for each element of {@code settings}, and waits until all are ready.
   *
   * @param servers other processes whose processor time counts, with their descendants
   */
  LoadProcesses(
      LoadProcess.Kind kind,
      String heap,
      Path directory,
      List<String> settings,
      List<ProcessHandle> servers) {
    this.servers = servers;
    this.writing = kind == LoadProcess.Kind.LOCAL_ENTITIES ? 1 : settings.size();
    for (String each : settings) {
      processes.add(
          new MemberHandle(MemberHandle.java(LoadProcess.class, heap).with(kind, directory, each)));
    }
    processes.forEach(process -> process.ask("ready").join());
  }

  @Override
  public LoadResult run(Load load) {
    int rotation = loads.merge(load.outstanding(), 1, Integer::sum);
    List<CompletableFuture<String>> results = new ArrayList<>();
    for (int i = 0; i < writing; i++) {
      int share = (load.outstanding() + (i + rotation) % writing) / writing;
      if (share > 0) {
        Load part = Load.forMillis(share, load.payloadBytes(), load.millis());
        results.add(processes.get(i).ask("load " + part.toLine()));
      }
    }
    return results.stream()
        .map(result -> LoadResult.parse(result.join()))
        .reduce(LoadResult::beside)
        .orElseThrow();
  }

  @Override
  public long cpuNanos() {
    return Stream.concat(processes.stream().map(MemberHandle::handle), servers.stream())
        .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
        .mapToLong(OtherWork::cpuNanos)
        .sum();
  }

  @Override
  public void close() {
    processes.forEach(MemberHandle::kill);
    processes.forEach(MemberHandle::close);
  }
}
