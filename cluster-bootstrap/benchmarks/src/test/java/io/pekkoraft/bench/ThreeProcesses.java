package io.pekkoraft.bench;

import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Three members in separate processes. The load runs in the leader's process. */
final class ThreeProcesses implements Group {
  private final Path directory;
  private final String settings;
  private final String heap;
  private final List<Integer> ports;
  private final List<MemberHandle> members = new ArrayList<>();

  /**
   * @param heap the maximum heap of each process, in the format of {@code -Xmx}
   */
  ThreeProcesses(Path directory, String settings, String heap) throws IOException {
    this.directory = directory;
    this.settings = settings;
    this.heap = heap;
    this.ports = Member.freePorts();
    try {
      for (int i = 0; i < ports.size(); i++) {
        members.add(process(i));
      }
    } catch (UncheckedIOException e) {
      close();
      throw e;
    }
  }

  private MemberHandle process(int index) {
    return new MemberHandle(
        MemberHandle.java(MemberProcess.class, heap)
            .with(index, directory.resolve("n" + index), settings)
            .with(ports));
  }

  @Override
  public CompletableFuture<LoadResult> start(Load load) {
    return members.get(leader()).ask("load " + load.toLine()).thenApply(LoadResult::parse);
  }

  /** Waits for a member to lead. */
  private int leader() {
    return Waiting.await("a leader").until(() -> indexOfLeader(states()), index -> index >= 0);
  }

  private List<MemberState> states() {
    return members.stream().map(MemberHandle::state).toList();
  }

  private static int indexOfLeader(List<MemberState> all) {
    return all.stream().map(MemberState::leads).toList().indexOf(true);
  }

  /**
   * Waits until there is one leader and all members have the same applied index.
   *
   * @return the leader's position in the list of members
   */
  int awaitComplete() {
    // No timeout, because the options allow a log of any length.
    return indexOfLeader(
        Waiting.await("all members have the same applied index")
            .forever()
            .until(
                this::states,
                all ->
                    all.stream().filter(MemberState::leads).count() == 1
                        && all.stream().mapToLong(MemberState::applied).distinct().count() == 1));
  }

  /** Returns the number of entries in the shortest log. */
  long retained() {
    return members.stream().mapToLong(member -> member.state().retained()).min().orElseThrow();
  }

  /**
   * Kills a member's process and starts it again once another member has acknowledged a write.
   *
   * @return nanoseconds from the kill to the acknowledgement
   */
  long kill(int index) {
    MemberHandle killed = members.get(index);
    List<MemberHandle> others = members.stream().filter(member -> member != killed).toList();
    long start = System.nanoTime();
    killed.kill();
    long took = awaitWrite(others, start);
    killed.close();
    members.set(index, process(index));
    return took;
  }

  /**
   * Kills all processes and starts them again.
   *
   * @return nanoseconds from the start of the first process to the first acknowledged write
   */
  long restart() {
    close();
    long start = System.nanoTime();
    for (int i = 0; i < members.size(); i++) {
      members.set(i, process(i));
    }
    return awaitWrite(members, start);
  }

  private static long awaitWrite(List<MemberHandle> at, long start) {
    List<CompletableFuture<String>> writes = at.stream().map(m -> m.ask("write")).toList();
    CompletableFuture.anyOf(writes.toArray(CompletableFuture[]::new)).join();
    long took = System.nanoTime() - start;
    writes.forEach(CompletableFuture::join);
    return took;
  }

  @Override
  public void awaitApplied(long commands) {
    members.forEach(member -> member.ask("applied " + commands).join());
  }

  @Override
  public Usage usage() {
    @Nullable Usage sum = null;
    for (MemberHandle member : members) {
      sum = Usage.parse(member.ask("usage").join()).plus(sum);
    }
    return Objects.requireNonNull(sum);
  }

  @Override
  public void close() {
    members.forEach(MemberHandle::kill);
    members.forEach(MemberHandle::close);
  }
}
