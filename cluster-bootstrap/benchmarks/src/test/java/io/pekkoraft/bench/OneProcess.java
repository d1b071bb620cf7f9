package io.pekkoraft.bench;

import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Three members in this process. */
final class OneProcess implements Group {
  private final List<Member> members = new ArrayList<>();

  OneProcess(Path directory, String settings) throws IOException {
    List<Integer> ports = Member.freePorts();
    String all =
        """
        pekko.coordinated-shutdown.exit-jvm = off
        pekko.cluster.jmx.multi-mbeans-in-same-jvm = on
        pekko.coordinated-shutdown.run-by-jvm-shutdown-hook = off
        """
            + settings;
    for (int i = 0; i < ports.size(); i++) {
      members.add(new Member(i, directory.resolve("n" + i), all, ports));
    }
  }

  @Override
  public CompletableFuture<LoadResult> start(Load load) {
    return CompletableFuture.supplyAsync(() -> run(load), task -> new Thread(task, "load").start());
  }

  private LoadResult run(Load load) {
    try {
      return leader().run(load);
    } catch (InterruptedException e) {
      throw new CompletionException(e);
    }
  }

  private Member leader() {
    return Waiting.await("a leader")
        .until(
            () -> members.stream().filter(member -> member.state().leads()).findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  @Override
  public void awaitApplied(long commands) {
    members.forEach(member -> member.counter().reaches(commands).toCompletableFuture().join());
  }

  @Override
  public Usage usage() {
    return Usage.ofThisProcess(
        members.stream().mapToLong(Member::flushes).sum(),
        members.stream().mapToLong(member -> member.counter().count()).min().orElseThrow(),
        members.stream().mapToLong(Member::term).max().orElseThrow());
  }

  @Override
  public void close() {
    members.forEach(Member::close);
  }
}
