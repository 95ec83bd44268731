package network.assay.coordinator.app.services;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.wire.ServiceData;

/**
 * The result of one request to a machine's health path, through the relay that visitors use.
 *
 * @param detail what happened, as a sentence for the service's owner
 */
public record HealthCheck(boolean passed, String detail) {
  static final HealthCheck PENDING = new HealthCheck(false, "It has not been checked yet.");

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.[01] ([1-5][0-9]{2})");
  private static final int STATUS_LINE_BYTES = "HTTP/1.1 200".length();

  /** Of the response, it reads only the status. */
  static HealthCheck run(AgentLink link, String host, ServiceTerms terms)
      throws InterruptedException {
    long endNs = System.nanoTime() + TIMEOUT.toNanos();
    Optional<AgentStream<ServiceData>> opened = link.open(TIMEOUT);
    if (opened.isEmpty()) {
      return new HealthCheck(false, "Its provider does not answer at the coordinator's relay.");
    }
    AgentStream<ServiceData> stream = opened.get();
    try {
      boolean _ = stream.write(request(host, terms), TIMEOUT);
      return of(beginning(stream, endNs), terms);
    } catch (TimeoutException _) {
      return new HealthCheck(
          false, "%s did not answer within %d s.".formatted(call(terms), TIMEOUT.toSeconds()));
    } finally {
      Thread.ofVirtual().start(stream::close);
    }
  }

  private static String call(ServiceTerms terms) {
    return "GET " + (terms.health().isEmpty() ? "/" : terms.health());
  }

  private static ServiceData request(String host, ServiceTerms terms) {
    String text =
        call(terms)
            + " HTTP/1.1\r\nHost: "
            + host
            + "\r\nUser-Agent: assay-health\r\nAccept: */*\r\nX-Forwarded-Proto: https"
            + "\r\nConnection: close\r\n\r\n";
    return ServiceData.newBuilder().setData(ByteString.copyFromUtf8(text)).build();
  }

  private static String beginning(AgentStream<ServiceData> stream, long endNs)
      throws InterruptedException, TimeoutException {
    ByteString read = ByteString.EMPTY;
    for (int i = 0; i < STATUS_LINE_BYTES && read.size() < STATUS_LINE_BYTES; i++) {
      Optional<ServiceData> next = stream.read(Duration.ofNanos(endNs - System.nanoTime()));
      if (next.isEmpty()) {
        break;
      }
      read = read.concat(next.get().getData());
    }
    return read.substring(0, Math.min(read.size(), STATUS_LINE_BYTES)).toString(US_ASCII);
  }

  static HealthCheck of(String beginning, ServiceTerms terms) {
    if (beginning.isEmpty()) {
      return new HealthCheck(false, "Nothing answers on port " + terms.port() + ".");
    }
    Matcher line = STATUS_LINE.matcher(beginning);
    if (!line.matches()) {
      return new HealthCheck(false, "Port " + terms.port() + " does not speak plain HTTP/1.");
    }
    int status = Integer.parseInt(line.group(1));
    return new HealthCheck(
        status < (terms.health().isEmpty() ? 500 : 400), call(terms) + " answered " + status + ".");
  }
}
