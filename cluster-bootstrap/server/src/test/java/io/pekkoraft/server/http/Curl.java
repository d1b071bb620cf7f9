package io.pekkoraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.server.http.request.ServedNode;
import io.pekkoraft.server.http.security.HttpProtection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.model.headers.RawRequestURI;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.util.ByteString;

/** Runs curl command lines directly against {@link HttpApi}, without a socket. */
final class Curl {
  private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");

  /** The option with which a command line administers {@link OneNode}. */
  static final String ADMIN = "-H '" + OneNode.ADMINISTRATOR + "'";

  private final ServedNode node;
  private final HttpApi api;
  private final Materializer materializer;
  private String options = "";

  Curl(ServedNode node, Materializer materializer) {
    this.node = node;
    this.api = new HttpApi(node, materializer, 1000, Duration.ofSeconds(30), true);
    this.materializer = materializer;
  }

  /** Makes all later requests present the node's token for administrators. */
  Curl asAdministrator() {
    options = ADMIN + " ";
    return this;
  }

  /**
   * Runs a command line. The response must contain the text after {@code #}, or be successful if
   * there is no such text.
   */
  String type(String line) {
    String[] parts = line.split(" +# ", 2);
    HttpResponse response = ask(parts[0]).join();
    String answer = response.status().intValue() + " " + begin(response);
    if (parts.length > 1) {
      assertThat(answer).as(line).contains(parts[1]);
    } else {
      assertThat(answer).as(line).startsWith("20");
    }
    return answer;
  }

  CompletableFuture<HttpResponse> ask(String line) {
    return ask(line, node.protection());
  }

  CompletableFuture<HttpResponse> ask(String line, HttpProtection protection) {
    List<String> words = new ArrayList<>();
    Matcher matcher = WORD.matcher(options + line);
    while (matcher.find()) {
      words.add(matcher.group(1) == null ? matcher.group(2) : matcher.group(1));
    }
    String target = words.get(words.size() - 1).replaceFirst("http://127.0.0.1:808[123]", "");
    HttpRequest request = HttpRequest.create(target).addHeader(RawRequestURI.create(target));
    int method = words.indexOf("-X");
    int body = Math.max(words.indexOf("-d"), words.indexOf("--data-binary"));
    for (int i = 1; i < words.size(); i++) {
      if (words.get(i - 1).equals("-H")) {
        String[] named = words.get(i).split(": ", 2);
        request = request.addHeader(RawHeader.create(named[0], named[1]));
      }
    }
    if (body > 0) {
      request = request.withMethod(HttpMethods.POST).withEntity(words.get(body + 1));
    }
    if (method > 0) {
      request = request.withMethod(HttpMethods.lookup(words.get(method + 1)).orElseThrow());
    }
    return api.handle(request, protection).toCompletableFuture().orTimeout(60, TimeUnit.SECONDS);
  }

  /** Returns only the first chunk of the body, because the body of a watch never ends. */
  String begin(HttpResponse response) {
    return response
        .entity()
        .getDataBytes()
        .take(1)
        .runFold(ByteString.emptyByteString(), ByteString::concat, materializer)
        .toCompletableFuture()
        .orTimeout(60, TimeUnit.SECONDS)
        .join()
        .utf8String();
  }
}
