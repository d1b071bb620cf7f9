package io.pekkoraft.cluster;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.client.RequestQueue;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteQuestion;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Lists the application's groups, in this process and in the others.
 *
 * @param isSystemGroup tells whether a name belongs to a system group; such groups are not listed
 */
record GroupListing(ProcessContext here, LocalGroups groups, Predicate<String> isSystemGroup) {
  private static final Duration LONGEST_TIMER = Duration.ofDays(30);

  /**
   * Returns the groups that were started in this process or are in its data directory.
   *
   * @param held the groups in the data directory
   */
  List<String> local(List<String> held) {
    return ofApplication(Stream.concat(held.stream(), groups.byName().keySet().stream()));
  }

  /** Implements {@link PekkoRaft#groupNamesByProcess}. */
  CompletionStage<Map<String, List<String>>> byProcess(Duration timeout) {
    Duration bounded = Collections.min(List.of(RequestQueue.bounded(timeout), LONGEST_TIMER));
    Map<String, List<String>> found = new ConcurrentSkipListMap<>();
    List<CompletableFuture<?>> questions = new ArrayList<>();
    for (Map.Entry<NodeId, String> process : here.book().addresses().entrySet()) {
      questions.add(
          RemoteAdmin.of(here.system())
              .ask(process.getValue(), new RemoteQuestion.Groups(), bounded)
              .thenApply(answer -> ofApplication(((RemoteAnswer.Groups) answer).all().stream()))
              .thenAccept(names -> found.put(process.getKey().value(), names))
              .toCompletableFuture());
    }
    return Completions.of(here.system())
        .handOver(
            CompletableFuture.allOf(questions.toArray(CompletableFuture<?>[]::new))
                .handle((all, silent) -> Collections.unmodifiableMap(found)));
  }

  private List<String> ofApplication(Stream<String> names) {
    return names.filter(isSystemGroup.negate()).distinct().sorted().toList();
  }
}
