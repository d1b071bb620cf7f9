package io.pekkoraft.testkit.fullstack.process;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The simulated processes that may host each singleton. */
public final class SingletonHosts {
  private record Host(MachineBoot boot, Supplier<OptionalLong> token, Runnable handOver) {}

  /**
   * A running instance of a singleton.
   *
   * @param handOver begins to move the instance, and lets no time pass
   */
  public record Instance(String process, long token, Runnable handOver) {}

  private final Map<String, List<Host>> hosts = new TreeMap<>();

  void add(String singleton, MachineBoot boot, Supplier<OptionalLong> token, Runnable handOver) {
    List<Host> known = hosts.computeIfAbsent(singleton, first -> new ArrayList<>());
    known.removeIf(host -> host.boot().isOver());
    known.add(new Host(boot, token, handOver));
  }

  /** Returns the names of all singletons that any process has offered to host so far. */
  public List<String> names() {
    return List.copyOf(hosts.keySet());
  }

  /** Returns the newest instance that is not paused, and whose process is not paused either. */
  public Optional<Instance> instanceOf(String singleton) {
    return hosts.getOrDefault(singleton, List.of()).stream()
        .filter(host -> !host.boot().isOver() && !host.boot().isPaused())
        .flatMap(
            host -> host.token().get().stream().mapToObj(token -> instance(singleton, host, token)))
        .max(Comparator.comparingLong(Instance::token));
  }

  private static Instance instance(String singleton, Host host, long token) {
    String process = host.boot().machine().name();
    return new Instance(
        process,
        token,
        () -> {
          host.boot().machine().world().note(process, "hands " + singleton + " over");
          host.boot().machine().run(host.handOver());
        });
  }
}
