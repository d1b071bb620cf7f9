package io.pekkoraft.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.observe.StatusTexts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP response whose body is read as it arrives. A read throws {@link RequestFailedException}
 * if the connection breaks or times out, so a frozen node cannot block the reader. The exception's
 * type lets callers tell network failures from file errors.
 */
public final class Download extends InputStream {
  private static final ByteBuffer END = ByteBuffer.allocate(0);

  private final HttpResponse<?> response;
  private final Duration readTimeout;
  private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
  private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
  private final Queue<ByteBuffer> buffers = new ArrayDeque<>();
  private AtomicLong received = new AtomicLong();
  private boolean ended;

  /**
   * @param readTimeout how long a read waits for data
   */
  Download(HttpResponse<Flow.Publisher<List<ByteBuffer>>> response, Duration readTimeout) {
    this.response = response;
    this.readTimeout = readTimeout;
    response.body().subscribe(new Receiver());
  }

  /**
   * Queues each of the publisher's signals for the reading thread. That thread requests the next
   * chunk only when it has taken the previous one.
   */
  private final class Receiver implements Flow.Subscriber<List<ByteBuffer>> {
    @Override
    public void onSubscribe(Flow.Subscription started) {
      subscription.complete(started);
      started.request(1);
    }

    @Override
    public void onNext(List<ByteBuffer> next) {
      events.add(() -> {
        next.forEach(buffer -> received.addAndGet(buffer.remaining()));
        buffers.addAll(next);
        subscription.join().request(1);
      });
    }

    @Override
    public void onError(Throwable failure) {
      events.add(() -> abort(String.valueOf(failure.getMessage())));
    }

    @Override
    public void onComplete() {
      events.add(() -> ended = true);
    }
  }

  private void abort(String why) {
    close();
    throw RequestFailedException.noAnswer(!response.request().method().equals("GET"), "")
        .withDetail("stopped answering: " + why);
  }

  int status() {
    return response.statusCode();
  }

  /** Returns the value of a header; empty if there is none. */
  public String header(String name) {
    return response.headers().firstValue(name).orElse("");
  }

  /** Returns the number in a header; 0 if there is none. */
  public long number(String header) {
    return response.headers().firstValueAsLong(header).orElse(0);
  }

  /** Makes this download count the received bytes in the given counter. */
  Download counting(AtomicLong bytes) {
    received = bytes;
    return this;
  }

  /** Waits for more bytes. The returned buffer is empty only at the end of the body. */
  private ByteBuffer next() {
    while (true) {
      ByteBuffer first = buffers.peek();
      if (first != null && first.hasRemaining()) {
        return first;
      } else if (first != null) {
        buffers.remove();
      } else if (ended) {
        return END;
      } else {
        Runnable event = Deadline.in(readTimeout).poll(events);
        if (event == null) {
          abort("no data arrived for " + StatusTexts.duration(readTimeout));
        } else {
          event.run();
        }
      }
    }
  }

  @Override
  public int read() {
    ByteBuffer buffer = next();
    return buffer.hasRemaining() ? buffer.get() & 0xFF : -1;
  }

  @Override
  public int read(byte[] into, int offset, int most) {
    if (most == 0) {
      return 0;
    }
    ByteBuffer buffer = next();
    int count = Math.min(most, buffer.remaining());
    buffer.get(into, offset, count);
    return count == 0 ? -1 : count;
  }

  /** Returns the next complete line, or null at the end of the body. */
  public @Nullable String line() {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = read(); next >= 0; next = read()) {
      if (next == '\n') {
        return line.toString(UTF_8);
      }
      line.write(next);
    }
    return null;
  }

  /** Reads the whole body. */
  public byte[] bytes() {
    try {
      return readAllBytes();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  /** Reads the whole body as a JSON object. */
  public JsonFields json() {
    return JsonFields.parse(new String(bytes(), UTF_8));
  }

  @Override
  public void close() {
    if (!ended) {
      var unused = subscription.thenAccept(Flow.Subscription::cancel);
    }
  }
}
