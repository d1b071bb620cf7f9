package io.pekkoraft.server.http.limits;

import io.pekkoraft.server.http.limits.Usage.Resource;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.server.kv.ServerState;
import io.pekkoraft.structures.StructuresUsage;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the usage of each limited resource of a node, and counts the refusals. Thread-safe.
 *
 * <p>Memory use is calculated, not measured, because a garbage collector's figures come late and
 * include garbage. The estimates are conservative, so requests are refused before the heap is
 * really full.
 */
public final class NodeLimits {
  private static final Logger LOG = LoggerFactory.getLogger(NodeLimits.class);
  private static final Duration BETWEEN_WARNINGS = Duration.ofMinutes(1);

  /**
   * Buffer usage changes too quickly to be sampled, so the buffers count as full for this long
   * after a refusal.
   */
  private static final Duration RECENT = Duration.ofSeconds(10);

  /** The maps count as full when an entry of this size no longer fits. */
  private static final long LARGEST_ENTRY_BYTES = (1 << 20) + 2048;

  /** One eighth of the table of idempotency keys is reserved for deletions and lock releases. */
  private static final int KEYS_OF_DELETIONS_PART = 8;

  private static final class Refusals {
    final AtomicLong count = new AtomicLong();
    final AtomicLong warnedNanos = new AtomicLong();
    volatile long lastNanos;
  }

  private final ServerState state;
  private final HeapShares shares;
  private final KeySettings keys;
  private final String keyAdvice;
  private final LongSupplier nanos;
  private final MemoryBudget budget;
  private final Map<Resource, Refusals> refusals = new EnumMap<>(Resource.class);
  private final AtomicInteger connections = new AtomicInteger();
  private volatile int maxConnections = Integer.MAX_VALUE;

  public NodeLimits(ServerState state, HeapShares shares) {
    this(state, shares, System::nanoTime);
  }

  public NodeLimits(ServerState state, HeapShares shares, LongSupplier nanos) {
    this(
        state,
        shares,
        new KeySettings(shares.idempotencyKeyBytes(), KeySettings.DEFAULT_KEPT_FOR),
        nanos);
  }

  public NodeLimits(ServerState state, HeapShares shares, KeySettings keys, LongSupplier nanos) {
    this.keys = keys;
    this.keyAdvice = keys.advice();
    this.state = state;
    this.shares = shares;
    this.nanos = nanos;
    for (Resource resource : Resource.values()) {
      Refusals none = new Refusals();
      none.lastNanos = nanos.getAsLong() - RECENT.toNanos();
      none.warnedNanos.set(nanos.getAsLong() - BETWEEN_WARNINGS.toNanos());
      refusals.put(resource, none);
    }
    this.budget = new MemoryBudget(shares.bufferBytes(), nanos, () -> refuse(Resource.BUFFERS));
  }

  /** Returns the usage of all resources, in the order of {@link Resource}. */
  public List<Usage> usage() {
    return Stream.of(Resource.values()).map(this::usage).toList();
  }

  public Usage usage(Resource resource) {
    StructuresUsage structures = state.structures().usage();
    return switch (resource) {
      case STORE ->
          usage(resource, state.bytes() + keptBytes() + state.sessionBytes(), shares.storeBytes());
      case MAPS ->
          usage(
              resource,
              structures.mapBytes(),
              StructuresUsage.MAX_MAP_BYTES,
              structures.mapBytes() + LARGEST_ENTRY_BYTES > StructuresUsage.MAX_MAP_BYTES);
      case BUFFERS ->
          usage(
              resource,
              budget.used(),
              budget.limit(),
              nanos.getAsLong() - refusals(resource).lastNanos < RECENT.toNanos());
      case CONNECTIONS ->
          usage(resource, Math.min(connections.get(), maxConnections), maxConnections);
      case LOCKS -> usage(resource, structures.claims(), StructuresUsage.MAX_CLAIMS);
      case IDEMPOTENCY_KEYS -> {
        long used = state.sessionBytes();
        long limit = Math.min(keys.tableBytes(), state.keyLimitBytes());
        boolean isFull = used >= limit - limit / KEYS_OF_DELETIONS_PART;
        yield new Usage(resource, used, limit, isFull, refusals(resource).count.get(), keyAdvice);
      }
    };
  }

  private Usage usage(Resource resource, long used, long limit) {
    return usage(resource, used, limit, used >= limit);
  }

  private Usage usage(Resource resource, long used, long limit, boolean isFull) {
    return new Usage(resource, used, limit, isFull, refusals(resource).count.get());
  }

  /**
   * Returns the size of the old values that must stay in memory while a snapshot is being written.
   */
  public long keptBytes() {
    return state.store().view().keptBytes() + state.structures().usage().keptBytes();
  }

  public KeySettings keys() {
    return keys;
  }

  public ServerState state() {
    return state;
  }

  public MemoryBudget budget() {
    return budget;
  }

  /** Sets the limit on connections, and returns the counter of the open ones. */
  public AtomicInteger limitConnections(int limit) {
    maxConnections = limit;
    return connections;
  }

  /** Counts a refusal, logs a rate-limited warning, and returns the explanation for the client. */
  public String refuse(Resource resource) {
    return refuse(resource, usage(resource).explanation());
  }

  /**
   * Counts a refusal with a custom explanation, for example that one kind of request has used up
   * its share of the resource.
   */
  public String refuse(Resource resource, String explanation) {
    Refusals counted = refusals(resource);
    long now = nanos.getAsLong();
    counted.count.incrementAndGet();
    counted.lastNanos = now;
    long warned = counted.warnedNanos.get();
    if (now - warned >= BETWEEN_WARNINGS.toNanos()
        && counted.warnedNanos.compareAndSet(warned, now)) {
      LOG.warn("{}", explanation);
    }
    return explanation;
  }

  /** Counts a refusal, and returns the answer for the client. */
  public HttpResponse refusal(Resource resource) {
    return Problem.unavailable("Overloaded", refuse(resource));
  }

  private Refusals refusals(Resource resource) {
    return Objects.requireNonNull(refusals.get(resource));
  }
}
