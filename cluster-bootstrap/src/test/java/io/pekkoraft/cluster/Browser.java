package io.pekkoraft.cluster;

import io.pekkoraft.server.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One tab of a headless Chromium, driven through the DevTools protocol on loopback. */
final class Browser implements AutoCloseable {
  private static final String LISTENING = "DevTools listening on ";
  private static final List<String> COMPLAINTS =
      List.of("Runtime.exceptionThrown", "Log.entryAdded");

  private final Process process;
  private final WebSocket socket;
  private final Map<Object, CompletableFuture<Map<?, ?>>> answers = new ConcurrentHashMap<>();
  private final List<String> complaints = new CopyOnWriteArrayList<>();
  private long lastId;
  private @Nullable Object session;

  Browser(Path program, Path profile) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                program.toString(),
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile));
    if (System.getProperty("user.name").equals("root")) {
      command.add("--no-sandbox"); // without it, it does not start as root
    }
    command.add("about:blank");
    process = new ProcessBuilder(command).redirectErrorStream(true).start();
    socket =
        HttpClient.newHttpClient()
            .newWebSocketBuilder()
            .buildAsync(address(process.inputReader()), new Listener())
            .join();
    Object target = field(send("Target.createTarget", Map.of("url", "about:blank")), "targetId");
    session =
        field(
            send("Target.attachToTarget", Map.of("targetId", target, "flatten", true)),
            "sessionId");
    send("Runtime.enable", Map.of());
    send("Log.enable", Map.of());
  }

  private static URI address(BufferedReader output) throws IOException {
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      if (line.startsWith(LISTENING)) {
        return URI.create(line.substring(LISTENING.length()));
      }
    }
    throw new IOException("the browser ended before it listened");
  }

  private final class Listener implements WebSocket.Listener {
    private final StringBuilder text = new StringBuilder();

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
      text.append(part);
      if (last) {
        Map<?, ?> message = (Map<?, ?>) Objects.requireNonNull(Json.parse(text.toString()));
        text.setLength(0);
        if (message.containsKey("id")) {
          Objects.requireNonNull(answers.remove(message.get("id"))).complete(message);
        } else if (COMPLAINTS.contains(field(message, "method"))) {
          complaints.add(message.toString());
        }
      }
      from.request(1);
      return CompletableFuture.completedStage(null);
    }
  }

  private static Object field(Object object, String name) {
    return Objects.requireNonNull(((Map<?, ?>) object).get(name), () -> name + " in " + object);
  }

  private Object send(String method, Map<String, ?> parameters) {
    CompletableFuture<Map<?, ?>> answer = new CompletableFuture<>();
    answers.put(++lastId, answer);
    Map<String, Object> message =
        new HashMap<>(Map.of("id", lastId, "method", method, "params", parameters));
    if (session != null) {
      message.put("sessionId", session);
    }
    socket.sendText(Json.render(message), true).join();
    return field(answer.orTimeout(60, TimeUnit.SECONDS).join(), "result");
  }

  void open(String address) {
    send("Page.navigate", Map.of("url", address));
  }

  /** Sets the size of the screen, and the colour scheme: {@code light} or {@code dark}. */
  void emulate(int width, int height, String scheme) {
    send(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    send(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
  }

  /** Returns the value of a JavaScript expression as text. */
  String evaluate(String expression) {
    Object answer = send("Runtime.evaluate", Map.of("expression", "String(" + expression + ")"));
    return (String) field(field(answer, "result"), "value");
  }

  /** Returns the script's exceptions and the browser's warnings, such as those of the policy. */
  List<String> complaints() {
    return List.copyOf(complaints);
  }

  void screenshot(Path file) throws IOException {
    String data = (String) field(send("Page.captureScreenshot", Map.of()), "data");
    Files.write(file, Base64.getDecoder().decode(data));
  }

  @Override
  public void close() {
    List<ProcessHandle> all = new ArrayList<>(process.descendants().toList());
    all.add(process.toHandle());
    all.forEach(ProcessHandle::destroyForcibly);
    process.onExit().join();
  }
}
