package network.assay.agent.app.confidential;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import network.assay.agent.evidence.tee.ReportSource;
import network.assay.agent.execute.PortException;
import network.assay.contracts.support.PrintableText;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Family;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Asks dstack's guest agent for TDX quotes. It speaks JSON over HTTP on a Unix socket. */
public record DstackSocket(Path path) implements ReportSource {
  public static final Path DEFAULT = Path.of("/var/run/dstack.sock");

  private static final long TIMEOUT_S = 30;
  private static final int RESPONSE_BYTES_MAX = 1 << 20;
  private static final String END_OF_HEAD = "\r\n\r\n";

  @Override
  public Family family() {
    return Family.TDX;
  }

  @Override
  public Evidence report(byte[] reportData) throws PortException {
    String request = "{\"report_data\":\"" + HexFormat.of().formatHex(reportData) + "\"}";
    FutureTask<String> call = new FutureTask<>(() -> getQuote(request));
    Thread.startVirtualThread(call);
    try {
      return Evidence.of(Family.TDX, quoteOf(call.get(TIMEOUT_S, TimeUnit.SECONDS)));
    } catch (ExecutionException e) {
      throw failure("cannot be reached: " + e.getCause() + ". Mount it into the container");
    } catch (TimeoutException _) {
      throw failure("gave no quote within " + TIMEOUT_S + " s. Check the host's quoting service");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new PortException("The request for a quote was interrupted.", e);
    } finally {
      call.cancel(true);
    }
  }

  /** In HTTP/1.0, the response has no chunks, and ends with the connection. */
  private String getQuote(String body) throws IOException {
    String head =
        "POST /GetQuote HTTP/1.0\r\nHost: dstack\r\nContent-Type: application/json\r\nContent-Length: ";
    try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
      Channels.newOutputStream(socket)
          .write((head + body.length() + END_OF_HEAD + body).getBytes(UTF_8));
      return new String(Channels.newInputStream(socket).readNBytes(RESPONSE_BYTES_MAX), UTF_8);
    }
  }

  private byte[] quoteOf(String response) throws PortException {
    try {
      JsonNode body =
          JsonMapper.shared()
              .readTree(response.substring(Math.max(0, response.indexOf(END_OF_HEAD))));
      byte[] quote = HexFormat.of().parseHex(body.path("quote").asString(""));
      if (quote.length == 0) {
        String cause = PrintableText.of(body.path("error").asString("it names no cause"), " ");
        throw failure("gave no quote: %.300s".formatted(cause));
      }
      return quote;
    } catch (JacksonException | IllegalArgumentException _) {
      throw failure("sent something other than a quote in at most 1 MiB of JSON");
    }
  }

  private PortException failure(String what) {
    return new PortException("dstack's socket " + path + " " + what + ".");
  }

  @Override
  public String describe() {
    return "tdx through dstack";
  }
}
