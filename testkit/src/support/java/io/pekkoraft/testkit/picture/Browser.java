package io.pekkoraft.testkit.picture;

import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A headless Chromium, driven by its DevTools protocol over a socket on loopback. */
public final class Browser implements AutoCloseable {
  private static final List<String> NAMES =
      List.of("chromium", "chromium-browser", "google-chrome", "chrome");
  private static final Pattern LISTENING = Pattern.compile("DevTools listening on (ws://\\S+)");
  private static final Pattern ID = Pattern.compile("^\\{\"id\":(\\d+)");

  private final RunningProgram process;
  private final Path profile;
  private final WebSocket socket;
  private final Map<Long, CompletableFuture<String>> answers = new ConcurrentHashMap<>();
  private final List<String> complaints = Collections.synchronizedList(new ArrayList<>());
  private final AtomicLong nextId = new AtomicLong(1);
  private String target = "";
  private String session = "";

  /** Returns the browser's executable, if there is one on the PATH. */
  public static Optional<Path> program() {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", 0))
        .flatMap(directory -> NAMES.stream().map(name -> Path.of(directory, name)))
        .filter(Files::isExecutable)
        .findFirst();
  }

  public Browser(Path program) throws IOException {
    profile = Files.createTempDirectory("picture-browser");
    process =
        Program.of(
                program,
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--remote-debugging-port=0",
                "--window-size=1400,900",
                "--user-data-dir=" + profile,
                "about:blank")
            .start();
    socket =
        HttpClient.newHttpClient()
            .newWebSocketBuilder()
            .buildAsync(URI.create(address(process)), new Listener())
            .join();
  }

  private static String address(RunningProgram browser) throws IOException {
    for (Optional<String> line = browser.nextLine(); line.isPresent(); line = browser.nextLine()) {
      Matcher matcher = LISTENING.matcher(line.get());
      if (matcher.find()) {
        return matcher.group(1);
      }
    }
    throw new IOException("the browser ended before it listened: " + browser.output());
  }

  /** Gathers the parts of each message. */
  private final class Listener implements WebSocket.Listener {
    private final StringBuilder text = new StringBuilder();

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
      text.append(data);
      if (last) {
        received(text.toString());
        text.setLength(0);
      }
      from.request(1);
      return CompletableFuture.completedStage(null);
    }
  }

  private void received(String message) {
    Matcher id = ID.matcher(message);
    if (id.find()) {
      CompletableFuture<String> answer = answers.remove(Long.valueOf(id.group(1)));
      if (answer != null) {
        answer.complete(message);
      }
    } else if (message.contains("Runtime.exceptionThrown")
        || message.contains("Log.entryAdded")
        || message.contains("Runtime.consoleAPICalled")) {
      complaints.add(message);
    }
  }

  /** Sends a command and waits for its answer. */
  private String command(String method, String parameters) {
    long id = nextId.getAndIncrement();
    CompletableFuture<String> answer = new CompletableFuture<>();
    answers.put(id, answer);
    String to = session.isEmpty() ? "" : ",\"sessionId\":\"" + session + "\"";
    String text =
        "{\"id\":%d,\"method\":\"%s\",\"params\":{%s}%s}".formatted(id, method, parameters, to);
    socket.sendText(text, true).join();
    return answer.orTimeout(60, TimeUnit.SECONDS).join();
  }

  private static String find(String name, String answer) {
    Matcher matcher = Pattern.compile("\"" + name + "\":\"([^\"]*)\"").matcher(answer);
    if (!matcher.find()) {
      throw new IllegalStateException("no " + name + " in " + answer);
    }
    return matcher.group(1);
  }

  /** Opens a page in a new tab, and closes the previous one. */
  public void open(String address) {
    session = "";
    if (!target.isEmpty()) {
      command("Target.closeTarget", "\"targetId\":\"" + target + "\"");
    }
    target = find("targetId", command("Target.createTarget", "\"url\":\"about:blank\""));
    session =
        find(
            "sessionId",
            command("Target.attachToTarget", "\"targetId\":\"" + target + "\",\"flatten\":true"));
    command("Runtime.enable", "");
    command("Log.enable", "");
    command("Page.enable", "");
    command("Page.navigate", "\"url\":\"" + address + "\"");
  }

  /** Sets the size of the screen, and the colour scheme: {@code light} or {@code dark}. */
  public void emulate(int width, int height, String scheme) {
    command(
        "Emulation.setDeviceMetricsOverride",
        "\"width\":%s,\"height\":%s,\"deviceScaleFactor\":1,\"mobile\":false"
            .formatted(width, height));
    command(
        "Emulation.setEmulatedMedia",
        "\"features\":[{\"name\":\"prefers-color-scheme\",\"value\":\"" + scheme + "\"}]");
  }

  /**
   * Returns the value of a JavaScript expression as text. If the value is a promise, waits for its
   * result.
   */
  public String evaluate(String expression) {
    String escaped = expression.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    // Percent-encoded, so that the answer contains no JSON escapes.
    String answer =
        command(
            "Runtime.evaluate",
            "\"awaitPromise\":true,\"expression\":\"Promise.resolve(%s).then(encodeURIComponent)\""
                .formatted(escaped));
    if (answer.contains("\"exceptionDetails\"")) {
      throw new IllegalStateException(expression + " gives " + answer);
    }
    return URLDecoder.decode(find("value", answer), StandardCharsets.UTF_8);
  }

  /** Presses a key, and waits until the page is painted. */
  void press(String key) {
    String text = key.length() == 1 ? ",\"text\":\"" + key + "\"" : "";
    command("Input.dispatchKeyEvent", "\"type\":\"keyDown\",\"key\":\"" + key + "\"" + text);
    command("Input.dispatchKeyEvent", "\"type\":\"keyUp\",\"key\":\"" + key + "\"");
    evaluate("new Promise(ok => requestAnimationFrame(() => requestAnimationFrame(() => ok(''))))");
  }

  /** Returns the page's exceptions and console messages, and the browser's log entries. */
  public List<String> complaints() {
    return List.copyOf(complaints);
  }

  public void screenshot(Path file) throws IOException {
    String data = find("data", command("Page.captureScreenshot", "\"format\":\"png\""));
    Files.write(file, Base64.getDecoder().decode(data));
  }

  @Override
  public void close() throws IOException {
    process.close();
    try (Stream<Path> files = Files.walk(profile)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    }
  }
}
