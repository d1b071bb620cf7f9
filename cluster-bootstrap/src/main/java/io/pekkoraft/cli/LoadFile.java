package io.pekkoraft.cli;

import io.pekkoraft.cluster.OperatorException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes each line of a file as a key, over HTTP, then looks on every node whether all are there.
 * Its last line is the verdict; the exit code says the same: 0 all there, 1 not, 2 wrong use.
 */
public final class LoadFile {
  private static final String USAGE =
      "usage: load [--data DIR | --node [https://]HOST:PORT] [--file FILE] [--in-flight 4096]\n"
          + "  Without --file it loads the names of all classes of the running JDK.";
  private static final int MAX_KEY_BYTES = 512;
  private static final int BAR = 30;

  /** Some editors begin a file with it; it is no part of the text. */
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Nobody need have started the cluster. */
  private static final Duration FIRST_ANSWER = Duration.ofSeconds(10);

  private static final Duration SILENCE = Duration.ofSeconds(2);
  private static final Duration ASK_EVERY = Duration.ofMillis(200);

  private final Commands commands;
  private final Console console = new Console();
  private final Map<String, NodeClient> nodes;
  private final int inFlight;

  private LoadFile(Path data, Map<String, NodeClient> nodes, int inFlight) {
    this.commands = new Commands(data);
    this.nodes = nodes;
    this.inFlight = inFlight;
  }

  public static void main(String[] arguments) {
    int code;
    try {
      code = run(arguments);
    } catch (IOException | IllegalArgumentException | OperatorException wrong) {
      new Console().say("load: " + wrong.getMessage());
      code = 2;
    } catch (InterruptedException interrupted) {
      code = 1;
    }
    System.exit(code);
  }

  private static int run(String[] arguments) throws IOException, InterruptedException {
    Path data = Commands.DEFAULT_DATA;
    @Nullable Path file = null;
    String node = "";
    int inFlight = 4096;
    for (int i = 0; i < arguments.length; i += 2) {
      if (i + 1 == arguments.length) {
        throw new IllegalArgumentException(
            arguments[i] + " needs a value, or is unknown\n" + USAGE);
      }
      switch (arguments[i]) {
        case "--data" -> data = Path.of(arguments[i + 1]);
        case "--node" -> node = arguments[i + 1];
        case "--file" -> file = Path.of(arguments[i + 1]);
        case "--in-flight" -> inFlight = Math.max(1, Integer.parseInt(arguments[i + 1]));
        default ->
            throw new IllegalArgumentException("unknown argument " + arguments[i] + "\n" + USAGE);
      }
    }
    Map<String, NodeClient> nodes =
        node.isEmpty() ? ClusterFile.read(data.resolve(ClusterFile.NAME)) : membersAt(node);
    LoadFile load = new LoadFile(data, nodes, inFlight);
    load.awaitAnswer();
    return load.run(file == null ? load.classNames(data) : file);
  }

  /** That node, and the other members as far as it knows where they serve HTTP. */
  private static Map<String, NodeClient> membersAt(String node) throws IOException {
    AskedGroup group = AskedGroup.at(node, HttpAccess.OF_ENVIRONMENT);
    Map<String, NodeClient> nodes = new TreeMap<>();
    group
        .members()
        .map(group::nodesOf)
        .orElse(Map.of())
        .forEach((id, member) -> nodes.put(id, (NodeClient) member));
    if (nodes.isEmpty()) {
      throw new IOException(
          AskedGroup.advised("no member answers at " + node, group.listed().values()));
    }
    return nodes;
  }

  /**
   * Waits until a node answers, with or without a leader.
   *
   * @throws IOException if none does
   */
  private void awaitAnswer() throws IOException, InterruptedException {
    long start = System.nanoTime();
    CountDownLatch never = new CountDownLatch(1);
    boolean told = false;
    while (nodes.values().stream().allMatch(node -> node.status().isEmpty())) {
      long silent = System.nanoTime() - start;
      String nobody =
          AskedGroup.advised(
              "nobody answers at "
                  + nodes.values().stream()
                      .map(NodeClient::address)
                      .collect(Collectors.joining(", ")),
              nodes.values());
      if (silent > FIRST_ANSWER.toNanos()) {
        throw new IOException(nobody + ". Start the cluster with: " + commands.runCluster());
      }
      if (!told && silent > SILENCE.toNanos()) {
        told = true;
        console.say(nobody + ": is " + commands.runCluster() + " running? Asking again ...");
      }
      if (never.await(ASK_EVERY.toMillis(), TimeUnit.MILLISECONDS)) {
        return;
      }
    }
  }

  private Path classNames(Path data) throws IOException {
    Path file = Files.createDirectories(data).resolve("class-names.txt");
    console.say("writing the names of this JDK's classes to " + file + " ...");
    ClassNames.writeTo(file);
    return file;
  }

  private int run(Path file) throws IOException, InterruptedException {
    Map<String, byte[]> pairs = pairs(file);
    console.say(
        String.format(
            Locale.ROOT, "loading %,d keys from %s, %d at a time", pairs.size(), file, inFlight));
    Loader loader = new Loader(List.copyOf(nodes.values()), inFlight);
    long start = System.nanoTime();
    try {
      load(loader, pairs, start);
    } catch (Loader.LoadFailedException failed) {
      console.say("FAILED after " + loader.acknowledged() + " keys: " + failed.getMessage());
      return 1;
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    console.say(
        String.format(
            Locale.ROOT,
            "%,d keys acknowledged in %.1f s: %,.0f writes/s; %,d sent again; last index %,d",
            loader.acknowledged(),
            seconds,
            loader.acknowledged() / seconds,
            loader.retries(),
            loader.lastIndex()));
    console.say("the longest write took " + longest(loader));
    return verify(pairs, loader.lastIndex());
  }

  private static String longest(Loader loader) {
    String answered = String.format(Locale.ROOT, "%.2f s", loader.longest().toMillis() / 1e3);
    return loader.longestOfLost().isZero()
        ? answered
        : String.format(
            Locale.ROOT,
            "%s; of those in flight at a node that died, %.2f s",
            answered,
            loader.longestOfLost().toMillis() / 1e3);
  }

  private Map<String, byte[]> pairs(Path file) throws IOException {
    Map<String, byte[]> pairs = new LinkedHashMap<>();
    int skipped = 0;
    int number = 0;
    for (String line : lines(file)) {
      number++;
      boolean usable =
          !line.isBlank() && line.getBytes(StandardCharsets.UTF_8).length <= MAX_KEY_BYTES;
      if (!usable
          || pairs.putIfAbsent(line, ("line " + number).getBytes(StandardCharsets.UTF_8)) != null) {
        skipped++;
      }
    }
    if (skipped > 0) {
      console.say(
          skipped
              + " lines are skipped: empty, longer than "
              + MAX_KEY_BYTES
              + " bytes, or there twice");
    }
    long padded = pairs.keySet().stream().filter(key -> !key.equals(key.strip())).count();
    if (padded > 0) {
      console.say(padded + " keys begin or end with a blank, which is part of them");
    }
    return pairs;
  }

  private static List<String> lines(Path file) throws IOException {
    try {
      List<String> lines = Files.readAllLines(file);
      if (!lines.isEmpty() && lines.get(0).startsWith(BYTE_ORDER_MARK)) {
        lines.set(0, lines.get(0).substring(1));
      }
      return lines;
    } catch (NoSuchFileException missing) {
      throw new IOException("there is no file " + file, missing);
    } catch (CharacterCodingException malformed) {
      throw new IOException(file + " is not a text in UTF-8", malformed);
    }
  }

  /** Loads on another thread, so that this one can show how far it is. */
  private void load(Loader loader, Map<String, byte[]> pairs, long start)
      throws InterruptedException {
    ExecutorService executor = Executors.newSingleThreadExecutor();
    try {
      Future<?> loading =
          executor.submit(
              () -> {
                loader.load(pairs);
                return null;
              });
      boolean done = false;
      while (!done) {
        done = isDone(loading);
        showProgress(loader, pairs.size(), start);
      }
    } finally {
      executor.shutdownNow();
    }
  }

  private boolean isDone(Future<?> loading) throws InterruptedException {
    try {
      loading.get(console.isTerminal() ? 200 : 2000, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException notYet) {
      return false;
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof Loader.LoadFailedException why) {
        throw why;
      }
      throw new IllegalStateException(failed.getCause());
    }
  }

  private void showProgress(Loader loader, int total, long start) {
    int done = loader.acknowledged();
    int filled = total == 0 ? BAR : (int) ((long) BAR * done / total);
    double seconds = (System.nanoTime() - start) / 1e9;
    console.progress(
        String.format(
            Locale.ROOT,
            "[%s%s] %,d of %,d  %,.0f/s%s",
            "#".repeat(filled),
            ".".repeat(BAR - filled),
            done,
            total,
            done / Math.max(seconds, 0.001),
            loader.retries() == 0
                ? ""
                : String.format(Locale.ROOT, "  %,d sent again", loader.retries())));
  }

  private int verify(Map<String, byte[]> pairs, long lastIndex) throws InterruptedException {
    console.say("looking for them on every node ...");
    List<String> bad = new ArrayList<>();
    int verified = 0;
    for (Map.Entry<String, NodeClient> node : nodes.entrySet()) {
      String exempt = whyExempt(node.getKey());
      if (!exempt.isEmpty()) {
        console.say("  " + node.getKey() + ": " + exempt);
        continue;
      }
      verified++;
      String problem = verify(node.getKey(), node.getValue(), pairs, lastIndex);
      if (!problem.isEmpty()) {
        bad.add(node.getKey());
        console.say("  " + node.getKey() + ": " + problem);
      }
    }
    console.say(
        bad.isEmpty()
            ? String.format(
                Locale.ROOT, "OK: all %,d keys are on each of the %d nodes", pairs.size(), verified)
            : "FAILED: not verified on " + String.join(", ", bad));
    return bad.isEmpty() ? 0 : 1;
  }

  /** Why a node need not have the keys; empty if it has to. */
  private String whyExempt(String id) {
    Statuses statuses = Statuses.ask(nodes);
    if (statuses.isNoMember(id)) {
      return "is no member of the group";
    }
    return statuses.of(id).map(NodeStatus::witness).orElse(false)
        ? "is a witness, and keeps no data"
        : "";
  }

  private String verify(String id, NodeClient client, Map<String, byte[]> pairs, long lastIndex)
      throws InterruptedException {
    if (client.status().isEmpty()) {
      console.say(
          AskedGroup.advised("  " + id + " does not answer", List.of(client))
              + "; waiting "
              + PATIENCE.toSeconds()
              + " s for it. Start it with: "
              + commands.runNode(id));
    }
    if (!Verification.awaitApplied(client, lastIndex, PATIENCE)) {
      return "has not applied index " + lastIndex + " within " + PATIENCE.toSeconds() + " s";
    }
    try {
      Verification.Result result = Verification.compare(client, pairs);
      if (result.found() == pairs.size()) {
        console.say(
            String.format(Locale.ROOT, "  %s: %,d of %,d", id, result.found(), pairs.size()));
        return "";
      }
      return String.format(
          Locale.ROOT,
          "%,d of %,d; missing or different, for one: %s",
          result.found(),
          pairs.size(),
          result.missing());
    } catch (IOException | UncheckedIOException lost) {
      return "stopped answering: " + lost.getMessage();
    }
  }
}
