package io.pekkoraft.cli;

import io.pekkoraft.testing.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Stands in for the kubelets of a {@link KubernetesControlPlane}. It reports scheduled pods as
 * ready unless their image is {@code broken}, and completes the deletion of pods.
 */
final class Kubelets {
  private static final String NONE = "<none>";
  private static final String LIST =
      "kubectl get pods --no-headers --ignore-not-found -o 'custom-columns=:metadata.name,"
          + ":spec.nodeName,:spec.containers[0].image,:metadata.deletionTimestamp,"
          + ":status.conditions[?(@.type==\"Ready\")].status'";

  /**
   * The command that reports a pod's readiness. Its {@code lastTransitionTime} is in the past, so
   * that {@code minReadySeconds} does not slow the test down.
   */
  private static final String REPORT =
      """
      kubectl patch pod %s --subresource=status -p '{"status": {"phase": "Running", "conditions":
        [{"type": "Ready", "status": "%s", "lastTransitionTime": "2020-01-01T00:00:00Z"}]}}'
      """;

  record Pod(String name, String machine, String image, boolean isEnding, boolean isReady) {}

  private final KubernetesControlPlane cluster;
  private final Set<String> onDeadMachines = new HashSet<>();
  private final List<String> ended = new ArrayList<>();
  private List<Pod> pods = List.of();

  Kubelets(KubernetesControlPlane cluster) {
    this.cluster = cluster;
  }

  /** Returns the pods as {@link #runUntil} last saw them. */
  List<Pod> pods() {
    return pods;
  }

  long serving() {
    return pods.stream().filter(pod -> pod.isReady() && !pod.isEnding()).count();
  }

  /** Returns the names of the pods that have ended, in the order in which they ended. */
  List<String> ended() {
    return ended;
  }

  void loseMachineOf(String pod) {
    onDeadMachines.add(pod);
    cluster.type(REPORT.formatted(pod, "False"));
  }

  void repairMachines() {
    onDeadMachines.clear();
  }

  void runUntil(String what, BooleanSupplier isDone) {
    Waiting.until(
        Waiting.await(what).pollInterval(Duration.ofMillis(300)),
        () -> {
          pods = cluster.type(LIST).lines().map(Kubelets::parse).toList();
          if (isDone.getAsBoolean()) {
            return true;
          }
          pods.forEach(this::tend);
          return false;
        },
        () -> pods + "\n" + cluster.type("kubectl get events"));
  }

  private static Pod parse(String line) {
    String[] cells = line.split(" +", -1);
    return new Pod(cells[0], cells[1], cells[2], !cells[3].equals(NONE), cells[4].equals("True"));
  }

  private void tend(Pod pod) {
    if (pod.machine().equals(NONE) || onDeadMachines.contains(pod.name())) {
      return;
    }
    if (pod.isEnding()) {
      ended.add(pod.name());
      cluster.type("kubectl delete pod --force --wait=false " + pod.name());
    } else if (!pod.isReady() && !pod.image().equals("broken")) {
      cluster.type(REPORT.formatted(pod.name(), "True"));
    }
  }
}
