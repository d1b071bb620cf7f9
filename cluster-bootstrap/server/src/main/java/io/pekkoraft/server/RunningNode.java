package io.pekkoraft.server;

import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.pekkoraft.admin.files.AdminToken;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.bootstrap.page.StatusPage;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftGroupSetup;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.metrics.ProcessMeters;
import io.pekkoraft.metrics.RaftMetrics;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.server.http.HttpApi;
import io.pekkoraft.server.http.HttpServer;
import io.pekkoraft.server.http.limits.HeapShares;
import io.pekkoraft.server.http.limits.NodeLimits;
import io.pekkoraft.server.http.request.ServedNode;
import io.pekkoraft.server.http.security.HttpProtection;
import io.pekkoraft.server.kv.KeyValueStore;
import io.pekkoraft.server.kv.ServerState;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.transport.Transport;
import io.pekkoraft.transport.tls.CertificateExpiry;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Tcp.ServerBinding;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running server: a {@link RaftMember} with a key-value store and structures, which clients use
 * over HTTP.
 *
 * <p>HTTP is served from the start. Until the group has formed, the responses explain what the node
 * is waiting for.
 */
final class RunningNode implements ServedNode {
  private static final Logger LOG = LoggerFactory.getLogger(RunningNode.class);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

  private final ServerConfiguration configuration;
  private final ActorSystem<Void> system;
  private final ServerState state;
  private final RaftMember member;
  private final PrometheusMeterRegistry metrics;
  private final StatusPage page;
  private final NodeLimits limits;
  private final HttpProtection protection;

  private RunningNode(
      ServerConfiguration configuration,
      ActorSystem<Void> system,
      ServerState state,
      RaftMember member,
      PrometheusMeterRegistry metrics) {
    this.configuration = configuration;
    this.system = system;
    this.state = state;
    this.limits =
        new NodeLimits(state, HeapShares.ofThisProcess(), configuration.keys(), System::nanoTime);
    this.member = member;
    this.metrics = metrics;
    this.page = NodeReports.install(system, configuration, state, limits, metrics);
    this.protection = withAdminToken(configuration);
  }

  /**
   * Returns the configured access rules, with a token of the node's own if they have no
   * credentials. The member has opened and locked the data directory by now. A node that cannot
   * write the token still serves its data, for example on a full disk.
   */
  private static HttpProtection withAdminToken(ServerConfiguration configuration) {
    HttpProtection configured = configuration.http().protection();
    if (configured.hasCredentials()) {
      return configured;
    }
    try {
      return configured.withAdminToken(
          AdminToken.write(configuration.dataDirectory(), configuration.http().address()));
    } catch (IOException failed) {
      LOG.warn(
          "the token for administrators cannot be written ({}), so the node refuses administration"
              + " over HTTP until its next start; raft with --member still works",
          failed.toString());
      return configured;
    }
  }

  /**
   * Starts a node, and returns once it serves HTTP, even if the group has not formed yet.
   *
   * @param onFailure called at most once, on any thread, if the node later becomes unable to take
   *     part in the group
   * @throws OperatorException if the node cannot start with this configuration
   */
  static RunningNode start(
      ServerConfiguration configuration, Consumer<OperatorException> onFailure) {
    ProtectionSettings.refuseOpen(configuration);
    PortCheck.require(
        "node", "pekko-raft.node.members", configuration.bindHost(), configuration.self().port());
    PortCheck.require(
        "HTTP server",
        "pekko-raft.node.http",
        configuration.http().host(),
        configuration.http().port());
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            ServerConfiguration.SYSTEM,
            BootstrapSetup.create(configuration.all()).and(laterFailureObserver(onFailure)));
    try {
      PrometheusMeterRegistry metrics = metrics(system);
      ServerState state = new ServerState();
      RaftMember member =
          PekkoRaft.get(system)
              .start(
                  RaftGroupSetup.of(configuration.group(), state)
                      .onFailure(failure -> {
                        if (!failure.takesPart()) {
                          onFailure.accept(failure);
                        }
                      }));
      RunningNode node = new RunningNode(configuration, system, state, member, metrics);
      node.watchHttpCertificate();
      node.serveHttp();
      return node;
    } catch (RuntimeException | Error failed) {
      system.terminate();
      throw failed;
    }
  }

  /**
   * Returns an observer that reports a fatal failure which follows a non-fatal one. The non-fatal
   * failure is that the member stops applying commands. The callback in {@link
   * RaftGroupSetup#onFailure} fires only once, so it reports that first failure and misses the
   * fatal one.
   */
  private static NodeObservers laterFailureObserver(Consumer<OperatorException> onFailure) {
    return new NodeObservers((group, self) ->
        new NodeObserver() {
          private boolean hasReported;

          @Override
          public void stoppedApplying(StoppedApplying why, @Nullable Throwable cause) {
            hasReported |= cause != null;
          }

          @Override
          public void failed(String reason, Throwable cause) {
            if (hasReported) {
              onFailure.accept(
                  OperatorException.failed(
                      "the node can no longer take part in the group: " + reason));
            }
          }
        });
  }

  @SuppressWarnings("resource") // the metrics live as long as the process
  private static PrometheusMeterRegistry metrics(ActorSystem<?> system) {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    RaftMetrics.bind(system, registry);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmGcMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    return registry;
  }

  private void watchHttpCertificate() {
    if (!protection().certificates().isEmpty()) {
      CertificateExpiry expiry =
          CertificateExpiry.watch(
              system,
              "HTTP",
              "Replace the files of pekko-raft.node.http.tls; no restart is needed.",
              protection()::certificates);
      ProcessMeters.certificate(metrics, "http", expiry::secondsLeft);
    }
  }

  private void serveHttp() {
    ServerConfiguration.Http http = configuration.http();
    HttpApi api =
        new HttpApi(
            this,
            Materializer.matFromSystem(system),
            configuration.maxValueBytes(),
            http.requestTimeout(),
            http.changeMembers());
    int httpPort;
    try {
      ServerBinding binding =
          HttpServer.bind(system, api, protection, http.host(), http.port())
              .toCompletableFuture()
              .get(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      httpPort = binding.localAddress().getPort();
    } catch (ExecutionException | TimeoutException failed) {
      throw OperatorException.configuration(
          "the HTTP server cannot listen at "
              + http.host()
              + ":"
              + http.port()
              + " (pekko-raft.node.http): "
              + failed.getCause());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw OperatorException.configuration("interrupted while starting");
    }
    LOG.info(
        "node {} (pid {}) of {}/{}: HTTP at {}://{}:{}, peers at {}:{}, data in {}",
        configuration.self().id(),
        ProcessHandle.current().pid(),
        configuration.node().cluster(),
        configuration.group(),
        protection.scheme(),
        http.host(),
        httpPort,
        configuration.self().host(),
        configuration.self().port(),
        configuration.dataDirectory());
    LOG.info("HTTP: {}", protection.describe());
  }

  /**
   * Stops serving and terminates the actor system, which releases the data directory. Blocks until
   * the shutdown is complete.
   */
  public void stop() {
    try {
      CoordinatedShutdown.get(system)
          .runAll(CoordinatedShutdown.jvmExitReason())
          .toCompletableFuture()
          .get(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException slow) {
      LOG.warn("the node did not shut down cleanly: {}", slow.toString());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public Identity identity() {
    return member.identity();
  }

  @Override
  public @Nullable RaftGroup group() {
    return member.whyNotStarted().isEmpty() ? member : null;
  }

  @Override
  public String whyNotStarted() {
    return member.whyNotStarted();
  }

  @Override
  public KeyValueStore store() {
    return state.store();
  }

  @Override
  public Structures structures() {
    return state.structures();
  }

  @Override
  public NodeLimits limits() {
    return limits;
  }

  @Override
  public StatusPage page() {
    return page;
  }

  @Override
  public HttpProtection protection() {
    return protection;
  }

  @Override
  public String httpHost() {
    return configuration.http().host();
  }

  @Override
  public String metrics() {
    return metrics.scrape();
  }

  @Override
  public @Nullable String httpAddress(NodeId id) {
    return configuration.httpAddresses().get(id);
  }

  @Override
  public String transport(String address) {
    return Transport.of(system).describe(address);
  }
}
