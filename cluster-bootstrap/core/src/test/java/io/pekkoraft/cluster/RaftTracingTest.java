package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanId;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.EventData;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import io.pekkoraft.replicated.ReplicatedValueRef;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.tracing.RaftTracing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Traces requests among three simulated members and a remote client, which share one span exporter.
 */
@Tag("slow")
class RaftTracingTest {
  private static final Duration SOON = Duration.ofSeconds(20);
  private static final List<String> MEMBERS = List.of("a", "b", "c");
  private static final AttributeKey<String> NODE = AttributeKey.stringKey("pekko.raft.node");
  private static final AttributeKey<String> OUTCOME = AttributeKey.stringKey("pekko.raft.outcome");

  private final InMemorySpanExporter spans = InMemorySpanExporter.create();
  private final OpenTelemetrySdk telemetry =
      OpenTelemetrySdk.builder()
          .setTracerProvider(
              SdkTracerProvider.builder()
                  .addSpanProcessor(SimpleSpanProcessor.create(spans))
                  .build())
          .build();
  private final Tracer tracer = telemetry.getTracer("shop");

  private final ApplicationCluster cluster =
      ApplicationTestKit.of(
              system -> {
                if (system.settings().config().getString("pekko-raft.node.id").isEmpty()) {
                  RaftTracing.bind(system, telemetry);
                } else {
                  start(system, telemetry);
                }
              })
          .config("include classpath(\"pekko-raft-application.conf\")\npekko.loglevel = ERROR")
          .config("a", members())
          .config("b", members())
          .config("c", members())
          .config("d", "pekko-raft.node { id = \"\", data-dir = \"\" }")
          .processes(4)
          .seed(1)
          .start();

  private static String members() {
    return MEMBERS.stream()
        .map("{ id = %1$s, host = %1$s, port = 2551 }"::formatted)
        .collect(Collectors.joining(", ", "pekko-raft.node.members = [", "]\n"));
  }

  private static RaftGroup start(ActorSystem<?> system, OpenTelemetry telemetry) {
    // docs: begin tracing
    RaftTracing.bind(system, telemetry); // io.pekkoraft.tracing
    RaftGroup orders = PekkoRaft.get(system).start("orders", new Journal());
    // docs: end
    return orders;
  }

  @AfterEach
  void end() {
    cluster.close();
    telemetry.close();
  }

  private static RaftGroup orders(ActorSystem<?> system) {
    return PekkoRaft.get(system).group("orders").orElseThrow();
  }

  private String leader() {
    List<String> leading = new ArrayList<>();
    cluster.await(
        "a leader",
        SOON,
        () -> {
          MEMBERS.stream()
              .filter(name -> cluster.on(name, system -> orders(system).leadership() != null))
              .forEach(leading::add);
          return !leading.isEmpty();
        });
    return leading.get(0);
  }

  private String follower() {
    String leader = leader();
    return MEMBERS.stream().filter(name -> !name.equals(leader)).findFirst().orElseThrow();
  }

  private <T> T within(Span span, String process, Function<RaftClient, CompletionStage<T>> ask) {
    return within(span, process, RaftTracingTest::orders, ask);
  }

  /** Sends a request from the process while the given span is current, and returns the answer. */
  private <T, C> T within(
      Span span,
      String process,
      Function<ActorSystem<?>, C> client,
      Function<C, CompletionStage<T>> ask) {
    CompletionStage<T> answer =
        cluster.on(
            process,
            system -> {
              C asked = client.apply(system);
              CompletionStage<T> begun = Context.root().with(span).wrapFunction(ask).apply(asked);
              span.end();
              return begun;
            });
    T answered = cluster.await("an answer", SOON.plusSeconds(1), answer);
    cluster.elapse(Duration.ofSeconds(1)); // the leader's span may end after the answer arrives
    return answered;
  }

  private static CompletionStage<Outcome> propose(RaftClient client) {
    return client.propose("book".getBytes(UTF_8), SOON);
  }

  @Test
  void a_traced_command_has_its_own_spans_among_commands_that_share_an_entry() {
    ReplicatedValue<Long, Long> counter = Replicated.of("counter", 0L, Long.class, Long::sum);
    List<ReplicatedValueRef<Long, Long>> refs =
        MEMBERS.stream()
            .map(at -> cluster.on(at, system -> PekkoRaft.get(system).start(counter)))
            .toList();
    ReplicatedValueRef<Long, Long> ref = refs.getFirst();
    CompletionStage<Long> first = cluster.on("a", _ -> ref.ask(0L));
    assertThat(cluster.await("an answer", SOON, first)).isZero();
    Runnable burst = () -> LongStream.range(0, 20).forEach(ref::ask);

    within(
        tracer.spanBuilder("order").startSpan(),
        "a",
        _ -> {
          Context.root().wrap(burst).run();
          CompletionStage<Long> traced = ref.ask(1L);
          Context.root().wrap(burst).run();
          return traced;
        });

    assertThat(trace())
        .startsWith("order\n  raft propose counter at a")
        .containsOnlyOnce("propose");
  }

  /** Renders all spans as a tree, with the node, events and outcome of each. */
  private String trace() {
    List<SpanData> all = new ArrayList<>(spans.getFinishedSpanItems());
    all.sort(Comparator.comparingLong(SpanData::getStartEpochNanos));
    StringBuilder text = new StringBuilder();
    append(text, all, SpanId.getInvalid(), "");
    assertThat(text.toString().lines().count()).as("%s", all).isEqualTo(all.size());
    return text.toString();
  }

  private static void append(
      StringBuilder text, List<SpanData> all, String parent, String indentation) {
    for (SpanData span : all) {
      if (span.getParentSpanId().equals(parent)) {
        text.append(indentation).append(span.getName());
        if (span.getAttributes().get(OUTCOME) != null) {
          text.append(
              " at %s: %s %s"
                  .formatted(
                      Objects.requireNonNullElse(span.getAttributes().get(NODE), "no member"),
                      span.getEvents().stream().map(EventData::getName).toList(),
                      span.getAttributes().get(OUTCOME)));
        }
        text.append('\n');
        append(text, all, span.getSpanId(), indentation + "  ");
      }
    }
  }

  @Test
  void a_command_proposed_at_a_follower_produces_one_trace_across_the_members() {
    String follower = follower();
    within(tracer.spanBuilder("buy").startSpan(), follower, RaftTracingTest::propose);
    assertThat(trace())
        .isEqualTo(
            """
            buy
              raft propose orders at %s: [forwarded] committed
                raft commit orders at %s: [appended, durable, committed, applied] committed
            """
                .formatted(follower, leader()));
  }

  @Test
  void a_read_at_a_follower_has_a_span_for_the_confirmation_by_the_leader() {
    String follower = follower();
    within(
        tracer.spanBuilder("look").startSpan(),
        follower,
        orders -> orders.read(new byte[0], ReadConsistency.linearizable(), SOON));
    assertThat(trace())
        .isEqualTo(
            """
            look
              raft read orders at %s: [] answered
                raft confirm orders at %s: [] answered
            """
                .formatted(follower, leader()));
  }

  @Test
  void a_remote_client_traces_the_opening_of_its_session_and_its_command() {
    String leader = leader();
    within(
        tracer.spanBuilder("buy").startSpan(),
        "d",
        system -> DistantGroup.at(system, "orders", "pekko://application@a:2551"),
        RaftTracingTest::propose);
    String asked =
        """
          raft propose orders at no member: [] committed
            raft propose orders at %s: [appended, durable, committed, applied] committed
        """
            .formatted(leader);
    assertThat(trace()).isEqualTo("buy\n" + asked + asked);
  }

  @Test
  void an_unsampled_request_is_not_traced() {
    String follower = follower();
    within(Span.getInvalid(), follower, RaftTracingTest::propose);
    within(
        Span.wrap(
            SpanContext.create(
                "0123456789abcdef0123456789abcdef",
                "0123456789abcdef",
                TraceFlags.getDefault(),
                TraceState.getDefault())),
        follower,
        RaftTracingTest::propose);
    assertThat(spans.getFinishedSpanItems()).isEmpty();
  }

  @Test
  void the_span_of_a_refused_request_has_error_status() {
    String follower = follower();
    within(
        tracer.spanBuilder("buy").startSpan(),
        follower,
        orders -> orders.propose(new byte[0], Duration.ZERO));
    assertThat(trace())
        .isEqualTo("buy\n  raft propose orders at %s: [] timed_out\n".formatted(follower));
    assertThat(spans.getFinishedSpanItems())
        .anySatisfy(span -> {
          assertThat(span.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
          assertThat(span.getStatus().getDescription()).contains("TimedOut");
        });
  }
}
