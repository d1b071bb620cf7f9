package io.pekkoraft.journal.operator;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.cluster.SystemGroup;
import io.pekkoraft.cluster.address.ClusterAddresses;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Collects a {@link LocalReport} from every reachable node. Each report lists further nodes, which
 * are then asked too.
 */
final class NodeSurvey {
  private static final Duration ANSWERS_WITHIN = Duration.ofSeconds(3);

  private final RequestScope scope;
  private final Set<String> asked = ConcurrentHashMap.newKeySet();
  private final Map<String, FieldTree> reports = new ConcurrentSkipListMap<>();

  /** The processes that have sent no report, although they may use the journal. */
  private final Set<String> missing = new ConcurrentSkipListSet<>();

  /** The error text, by process, if a process has answered with an error instead of a report. */
  private final Map<String, String> errors = new ConcurrentSkipListMap<>();

  private NodeSurvey(RequestScope scope) {
    this.scope = scope;
  }

  static CompletionStage<NodeSurvey> take(RequestScope scope) {
    NodeSurvey survey = new NodeSurvey(scope);
    CompletionStage<Void> discovered =
        scope
            .journal()
            .contactPoints()
            .thenCompose(survey::askAll)
            .exceptionally(noDiscovery -> null);
    return survey
        .askAll(List.of(scope.system().address().toString()))
        .thenCombine(discovered, (known, found) -> survey);
  }

  private CompletionStage<Void> askAll(Collection<String> processes) {
    return CompletableFuture.allOf(
        processes.stream().filter(asked::add).map(this::ask).toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Void> ask(String process) {

    return scope
        .endpoint()
        .ask(process, OperatorJob.REPORT.request(), timeout())
        .exceptionally(failure -> noteMissing(process, failure))
        .thenCompose(report -> {
          if (!report.text("journal").equals(LocalReport.identityOf(scope.journal()))) {
            return askAll(List.of());
          }
          reports.put(process, report);
          return askAll(report.texts("peers"));
        })
        .toCompletableFuture();
  }

  private Duration timeout() {
    return Collections.min(List.of(ANSWERS_WITHIN, scope.limit().left().dividedBy(2)));
  }

  private FieldTree noteMissing(String process, Throwable failure) {
    missing.add(process);
    if (!(Completions.cause(failure).getCause() instanceof TimeoutException)) {
      errors.put(process, OperatorEndpoint.describe(failure));
    }
    return FieldTree.EMPTY;
  }

  /**
   * Returns the names of the Cluster's nodes that have sent no report, although they may use the
   * journal.
   */
  CompletionStage<List<String>> missingClusterNodes() {
    Set<String> nodes = new TreeSet<>(ClusterAddresses.all(scope.system()));
    reports().forEach(report -> nodes.addAll(report.texts("cluster")));
    nodes.retainAll(missing);
    return scope
        .each(
            nodes,
            Math.max(1, nodes.size()),
            node ->
                scope
                    .endpoint()
                    .isAbsentAt(node, timeout())
                    .thenApply(isAbsent -> isAbsent ? List.<String>of() : List.of(nameOf(node))))
        .thenApply(all -> all.stream().flatMap(List::stream).toList());
  }

  /** Returns the ids of the journal's members that have sent no report. */
  List<String> missingMembers() {
    Set<String> reported = storageNodes().keySet();
    return groups()
        .flatMap(group -> view(group).texts("members").stream())
        .filter(id -> !reported.contains(id))
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns a sentence that says why the node with this name has sent no report. */
  String whyMissing(String node) {
    return errors.entrySet().stream()
        .filter(error -> nameOf(error.getKey()).equals(node))
        .map(error -> "Node " + node + " has failed to report (" + error.getValue() + ").")
        .findFirst()
        .orElse("Node " + node + " does not answer.");
  }

  /** Returns the id of a member, or the address of any other process. */
  String nameOf(String process) {
    return scope.journal().here().book().membersAt(process).stream()
        .map(NodeId::value)
        .findFirst()
        .orElse(process);
  }

  Collection<FieldTree> reports() {
    return reports.values();
  }

  /** Returns the reports of the nodes that have a data directory, by their ids. */
  Map<String, FieldTree> storageNodes() {
    Map<String, FieldTree> nodes = new TreeMap<>();
    reports()
        .forEach(report -> report.find("id", String.class).ifPresent(id -> nodes.put(id, report)));
    return nodes;
  }

  private Stream<FieldTree> replicas(String group) {
    return reports().stream()
        .flatMap(report ->
            report.trees("replicas").stream()
                .filter(it -> it.text("group").equals(group))
                .map(it -> it.with("node", report.text("id"))));
  }

  /**
   * Returns the group's status as reported by the member with the highest term. If several members
   * have that term, the leader is preferred.
   */
  private FieldTree view(String group) {
    return replicas(group)
        .max(
            Comparator.<FieldTree>comparingLong(it -> it.number("term"))
                .thenComparing(it -> it.flag("leads")))
        .orElse(FieldTree.EMPTY);
  }

  /**
   * Returns the members of a group that store its data, which excludes witnesses. The list is empty
   * if no member has answered.
   */
  List<String> holders(String group) {
    FieldTree view = view(group);
    return view.texts("members").stream()
        .filter(id -> !view.texts("witnesses").contains(id))
        .toList();
  }

  /**
   * Returns the nodes that host any of the journal's groups. Partitions move, so each of these
   * nodes may still have old data of any partition.
   */
  Set<String> allHolders() {
    Set<String> all = new TreeSet<>();
    groups().forEach(group -> all.addAll(holders(group)));
    return all;
  }

  private Stream<String> groups() {
    return scope.journal().systemGroups().stream().map(SystemGroup::name);
  }

  FieldTree storage() {
    Map<String, FieldTree> nodes = storageNodes();
    return FieldTree.EMPTY
        .with(
            "partitions",
            scope.journal().settings().partitioning().groups().stream()
                .map(this::partition)
                .toList())
        .with("nodes", nodes.values().stream().map(NodeSurvey::node).toList())
        .with("silentNodes", missingMembers())
        .with("failures", errors.keySet().stream().map(this::nameOf).map(this::whyMissing).toList())
        .with(
            "lastBackup",
            reports().stream()
                .flatMap(report -> report.find("lastBackup", String.class).stream())
                .map(Instant::parse)
                .max(Comparator.naturalOrder()));
  }

  private FieldTree partition(String group) {
    FieldTree view = view(group);
    return FieldTree.EMPTY
        .with("name", group)
        .with("leader", view.find("node", String.class).filter(node -> view.flag("leads")))
        .with("members", view.texts("members"))
        .with("bytes", replicas(group).mapToLong(it -> it.number("bytes")).max().orElse(0));
  }

  private static FieldTree node(FieldTree report) {
    return FieldTree.EMPTY
        .with("id", report.text("id"))
        .with("bytes", report.trees("replicas").stream().mapToLong(it -> it.number("bytes")).sum())
        .with("freeBytes", report.number("freeBytes"))
        .with("roomBytes", report.number("roomBytes"));
  }
}
