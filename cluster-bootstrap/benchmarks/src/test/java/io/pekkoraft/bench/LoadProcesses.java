package io.pekkoraft.bench;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A set of {@link LoadProcess}es. Each load is divided evenly among the processes that write. The
 * leader's process gets none of the remainder, so a single writer among several processes runs on a
 * follower, as most writers do.
 */
final class LoadProcesses implements Contender, AutoCloseable {
  private final List<MemberHandle> processes = new ArrayList<>();
  private final List<ProcessHandle> servers;
  private final int writing;
  private final ThreadCounters threads = new ThreadCounters();
  private long writesAtLeader;

  /**
   * Starts a process for each element of {@code settings}, and waits until all are ready.
   *
   * @param wrapper a prefix for the command of each process
   * @param servers other processes, such as database servers, that count towards the totals
   *     together with their descendants
   */
  LoadProcesses(
      LoadProcess.Kind kind,
      String heap,
      Path directory,
      List<String> wrapper,
      List<String> settings,
      List<ProcessHandle> servers) {
    this.servers = servers;
    this.writing = kind == LoadProcess.Kind.LOCAL_ENTITIES ? 1 : settings.size();
    for (String each : settings) {
      processes.add(
          new MemberHandle(
              MemberHandle.java(LoadProcess.class, heap)
                  .with(kind, directory, each)
                  .under(wrapper)));
    }
    processes.forEach(process -> process.ask("ready").join());
  }

  @Override
  public LoadResult run(Load load) {
    List<MemberHandle> leaderFirst = new ArrayList<>();
    for (MemberHandle process : processes.subList(0, writing)) {
      leaderFirst.add(leads(process) ? 0 : leaderFirst.size(), process);
    }
    Map<MemberHandle, CompletableFuture<LoadResult>> results = new HashMap<>();
    for (int i = 0; i < writing; i++) {
      int share = (load.outstanding() + i) / writing;
      if (share > 0) {
        Load part = Load.forMillis(share, load.payloadBytes(), load.millis());
        MemberHandle process = leaderFirst.get(i);
        results.put(process, process.ask("load " + part.toLine()).thenApply(LoadResult::parse));
      }
    }
    results.forEach((process, result) -> {
      long writes = result.join().writes();
      if (leads(process)) {
        writesAtLeader += writes;
      }
    });
    return results.values().stream()
        .map(CompletableFuture::join)
        .reduce(LoadResult::beside)
        .orElseThrow();
  }

  private static boolean leads(MemberHandle process) {
    return Boolean.parseBoolean(process.ask("leads").join());
  }

  @Override
  public Totals totals() {
    List<ProcessHandle> all =
        Stream.concat(processes.stream().map(MemberHandle::handle), servers.stream())
            .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
            .toList();
    all.forEach(threads::update);
    return new Totals(
        all.stream().mapToLong(OtherWork::cpuNanos).sum(),
        threads.jitNanos(),
        threads.waits(),
        processes.stream()
            .mapToLong(process -> Long.parseLong(process.ask("allocated").join()))
            .sum(),
        writesAtLeader);
  }

  @Override
  public void close() {
    processes.forEach(MemberHandle::kill);
    processes.forEach(MemberHandle::close);
  }
}
