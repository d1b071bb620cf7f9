package io.pekkoraft.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A process that serves fenced resources: it keeps the highest token for each resource, and refuses
 * lower tokens. Its argument is the address to listen on. It prints a {@link Report} of its {@code
 * port}, and then one for each {@code access}. An access report has the time, the token, the
 * client's name, the request's id, the result and the resource's name.
 */
public final class FencedResourceServer {
  private final Map<String, Long> highest = new HashMap<>();

  private FencedResourceServer() {}

  public static void main(String[] arguments) throws IOException {
    SingletonNode.endWithInput(line -> Report.say("flushed", line));
    FencedResourceServer server = new FencedResourceServer();
    try (ServerSocket socket = new ServerSocket(0, 50, InetAddress.getByName(arguments[0]))) {
      Report.say("port", socket.getLocalPort());
      while (true) {
        Socket client = socket.accept();
        client.setTcpNoDelay(true);
        new Thread(() -> server.serve(client), "client").start();
      }
    }
  }

  private void serve(Socket client) {
    try (client;
        BufferedReader requests =
            new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8))) {
      for (String line = requests.readLine(); line != null; line = requests.readLine()) {
        List<String> words = List.of(line.split(" ", -1));
        String answer =
            access(Long.parseLong(words.get(0)), words.get(1), words.get(2), words.get(3));
        client.getOutputStream().write((answer + "\n").getBytes(UTF_8));
      }
    } catch (IOException gone) {
      // The client reconnects for its next access.
    }
  }

  /** Accepts the access unless its token is stale. The lock keeps the reports in order. */
  private synchronized String access(
      long token, String instance, String question, String resource) {
    String answer = token == highest.merge(resource, token, Math::max) ? "accepted" : "refused";
    Report.say("access", System.nanoTime(), token, instance, question, answer, resource);
    return answer;
  }
}
