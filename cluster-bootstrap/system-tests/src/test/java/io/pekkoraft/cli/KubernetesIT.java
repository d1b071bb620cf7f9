package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cli.Kubelets.Pod;
import io.pekkoraft.testing.Checkout;
import io.pekkoraft.testing.Page;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the manual's manifests under Kubernetes' controllers and scheduler, with strict validation
 * and at the Pod Security level {@code restricted}. {@code -Draft.kubernetes=DIR} names the
 * directory with {@code etcd}, {@code kubectl} and Kubernetes' servers.
 */
@Tag("extended")
@EnabledIfSystemProperty(named = "raft.kubernetes", matches = ".+")
@Tag("machine")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KubernetesIT {
  private static final String CARTS = "examples/carts/";
  private static final String MANIFEST = CARTS + "kubernetes.yaml";
  private static final String SERVERS = "docs/operations/kubernetes.yaml";

  private Path home;
  private Procedure manual;
  private KubernetesControlPlane cluster;
  private Kubelets kubelets;
  private int namespaces;

  @BeforeAll
  void startKubernetes(@TempDir Path directory) throws Exception {
    home = directory;
    manual = Procedure.of("operations/kubernetes.md");
    cluster = new KubernetesControlPlane(Path.of(System.getProperty("raft.kubernetes")), home);
    cluster.start();
  }

  @AfterAll
  void end() {
    cluster.close();
  }

  @BeforeEach
  void enterNewNamespace() {
    // The API server only warns when a pod template violates the Pod Security level, so apply()
    // treats warnings as errors.
    cluster.type(
        """
        kubectl create namespace NAME
        kubectl label namespace NAME pod-security.kubernetes.io/warn=restricted
        kubectl config set-context --current --namespace NAME
        """
            .replace("NAME", "test-" + ++namespaces));
    kubelets = new Kubelets(cluster);
  }

  @Test
  void a_rollout_does_not_stop_another_member_while_a_machine_is_down() throws IOException {
    deploy(MANIFEST);
    kubelets.loseMachineOf("carts-0");
    cluster.type("kubectl set image statefulset/carts carts=second");

    try (RunningProgram script = rollOut("carts").start()) {
      keepMajorityUntil(script, () -> script.output().contains("Waiting: 2 of 3"));
      kubelets.repairMachines();
      finish(script);
    }
    assertThat(kubelets.ended()).containsExactly("carts-0", "carts-2", "carts-1");
    assertThat(kubelets.pods()).extracting(Pod::image).containsOnly("second");
  }

  @Test
  void the_rollout_of_a_broken_version_stops_after_one_pod_and_can_be_undone() throws IOException {
    deploy(MANIFEST);
    cluster.type("kubectl set image statefulset/carts carts=broken");

    try (RunningProgram script = rollOut("carts").start()) {
      keepMajorityUntil(script, () -> hasPod("carts-2", "broken"));
      cluster.type(manual.command("kubectl rollout undo"));
      assertThat(script.awaitEnd()).isOne();
      assertThat(script.output()).contains("Run this command again");
    }
    finishRollout("carts");
    assertThat(kubelets.ended()).containsOnly("carts-2");
    assertThat(kubelets.pods()).extracting(Pod::image).containsOnly("carts:latest");
  }

  @Test
  void the_roll_out_script_restarts_the_servers_one_by_one() throws IOException {
    deploy(SERVERS);
    cluster.type(manual.command("kubectl rollout restart statefulset/raft"));
    finishRollout("raft");
    assertThat(kubelets.ended()).containsExactly("raft-2", "raft-1", "raft-0");
  }

  @Test
  void the_servers_run_on_different_machines_and_their_backup_can_be_scheduled()
      throws IOException {
    deploy(SERVERS);
    assertThat(kubelets.pods()).extracting(Pod::machine).doesNotHaveDuplicates();
    cluster.type(manual.command("kubectl create job").replace("carts", "raft"));
    kubelets.runUntil("the backup runs", () -> kubelets.serving() == 4);
  }

  @Test
  void the_backup_restore_and_recovery_pods_of_the_manual_can_all_be_scheduled()
      throws IOException {
    deploy(MANIFEST);
    cluster.type(manual.command("kubectl wait"));
    assertThat(kubelets.pods()).extracting(Pod::machine).doesNotHaveDuplicates();
    cluster.type(manual.command("kubectl create job"));
    kubelets.runUntil("the backup runs", () -> kubelets.serving() == 4);
    cluster.type(manual.command("kubectl scale statefulset/carts --replicas=0"));
    kubelets.runUntil("only the backup is left", () -> kubelets.pods().size() == 1);

    String restore = manual.block("yaml");
    apply(restore);
    apply(
        restore
            .replace("carts-restore", "carts-recover")
            .replace("carts-0", "carts-1")
            .replaceAll(".*name: backups.*\n", ""));
    kubelets.runUntil("both pods run beside the backup", () -> kubelets.serving() == 3);
  }

  @Test
  void the_kubernetes_secret_from_the_manual_has_the_key_that_the_pods_read() throws IOException {
    cluster.type(manual.command(CartsSecret.COMMAND));

    assertThat(Page.of(MANIFEST).find("name: carts-secret, key: (\\S+)")).containsOnly("secret");
    assertThat(cluster.type("kubectl describe secret carts-secret"))
        .containsPattern("secret: +64 bytes");
  }

  @Test
  void applying_the_manifest_again_undoes_the_patch_that_idles_the_pods_for_an_import()
      throws IOException {
    String template = "kubectl get statefulset carts -o 'jsonpath={.spec.template}'";
    apply(Page.of(MANIFEST).text());
    String serving = cluster.type(template);

    cluster.type(manual.page().find("(kubectl patch statefulset carts -p '[^']+')").get(0));
    assertThat(cluster.type(template)).contains("infinity").doesNotContain("Probe", "carts.Main");
    apply(Page.of(MANIFEST).text());
    assertThat(cluster.type(template)).isEqualTo(serving);
  }

  @ParameterizedTest
  @CsvSource({"carts," + MANIFEST, "raft," + SERVERS})
  void a_manifest_turns_off_the_rolling_update_of_an_existing_stateful_set_and_restarts_no_pod(
      String name, String file) throws IOException {
    String manifest = Page.of(file).text();
    apply(manifest.replaceFirst(".*updateStrategy:.*\n", "").replace(":latest", ":earlier"));
    kubelets.runUntil("three pods are ready", () -> kubelets.serving() == 3);
    assertThat(rollOut(name).run().output()).contains("First set its updateStrategy");

    apply(manifest);
    cluster.type(
        "kubectl wait statefulset/" + name + " '--for=jsonpath={.status.observedGeneration}=2'");
    kubelets.runUntil("the pods are listed", () -> true);
    assertThat(kubelets.serving()).isEqualTo(3);
    assertThat(kubelets.ended()).isEmpty();
    assertThat(cluster.type("kubectl get statefulset -o 'jsonpath={..updateStrategy}'"))
        .contains("OnDelete");
  }

  private void apply(String manifest) throws IOException {
    Files.writeString(home.resolve("applied.yaml"), manifest);
    cluster.type("kubectl apply --validate=strict --warnings-as-errors -f applied.yaml");
  }

  private void deploy(String file) throws IOException {
    apply(Page.of(file).text());
    kubelets.runUntil("three pods are ready", () -> kubelets.serving() == 3);
  }

  private boolean hasPod(String name, String image) {
    return kubelets.pods().stream()
        .anyMatch(pod -> pod.name().equals(name) && pod.image().equals(image));
  }

  private Program rollOut(String name) {
    return cluster
        .shell("exec \"$SCRIPT\" " + name)
        .variable("SCRIPT", Checkout.file(CARTS + "roll-out"));
  }

  private void finishRollout(String name) {
    try (RunningProgram script = rollOut(name).start()) {
      finish(script);
    }
  }

  private void finish(RunningProgram script) {
    keepMajorityUntil(script, () -> false);
    assertThat(script.awaitEnd()).as(script.output()).isZero();
    kubelets.runUntil("the pods are listed", () -> true);
    assertThat(kubelets.serving()).isEqualTo(3);
  }

  /** Runs the kubelets until the condition holds or the script ends. */
  private void keepMajorityUntil(RunningProgram script, BooleanSupplier isDone) {
    kubelets.runUntil(
        "the rollout advances",
        () -> kubelets.serving() < 2 || !script.isAlive() || isDone.getAsBoolean());
    assertThat(kubelets.serving()).as("%s: %s", kubelets.pods(), script.output()).isGreaterThan(1);
  }
}
