package network.assay.oracle.node.telemetry;

import jakarta.servlet.http.HttpServletRequest;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.limit.ClientAddressResolver;
import network.assay.contracts.service.limit.RateLimiter;
import network.assay.contracts.service.telemetry.TelemetryHttp;
import network.assay.oracle.node.read.ReadProblem;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The routes that read the store. Anyone may call them, within a rate limit for each address. */
@RestController
@RequestMapping(path = TelemetryHttp.ROOT, produces = MediaType.APPLICATION_OCTET_STREAM_VALUE)
final class InputController {
  // A token is 2 ms of an address's allowance. A request costs one, and more for its size.
  private static final int INPUT_BYTES_PER_TOKEN = 128 << 10;
  private static final int HASH_BYTES_PER_TOKEN = 8 * Bytes32.SIZE;
  private static final int PAGE_BYTES_PER_TOKEN = 8 << 10;

  private final RequestBodies bodies = new RequestBodies();
  private final RateLimiter<String> limit = new RateLimiter<>(2, 2_000);
  private final TelemetryStore store;
  private final ClientAddressResolver clients;
  private final LongSupplier clockMs;

  InputController(TelemetryStore store, ClientAddressResolver clients, LongSupplier clockMs) {
    this.store = store;
    this.clients = clients;
    this.clockMs = clockMs;
  }

  @GetMapping("/inputs/{hash}")
  byte[] input(@PathVariable("hash") String hash, HttpServletRequest request) {
    return limited(
        request,
        INPUT_BYTES_PER_TOKEN,
        () ->
            store
                .input(parseHash(hash))
                .orElseThrow(() ->
                    new ReadProblem(404, "INPUT_UNAVAILABLE", "This oracle has no such input.")));
  }

  /** Responds with {@code length u32 ‖ bytes} for each hash, until the response is full. */
  @PostMapping("/inputs")
  byte[] inputs(HttpServletRequest request) {
    int bytesMax = TelemetryHttp.HASHES_MAX * Bytes32.SIZE;
    return bodies.read(
        request,
        bytesMax,
        hashes -> {
          byte[] response = limited(request, INPUT_BYTES_PER_TOKEN, () -> frames(hashes));
          charge(request, hashes.length / HASH_BYTES_PER_TOKEN);
          return response;
        });
  }

  private byte[] frames(byte[] hashes) {
    if (hashes.length % Bytes32.SIZE != 0) {
      throw new ReadProblem(400, "MALFORMED", "The body must be a sequence of 32-byte hashes.");
    }
    Bytes out = Bytes.start();
    for (int at = 0;
        at < hashes.length && out.size() < TelemetryHttp.RESPONSE_BYTES;
        at += Bytes32.SIZE) {
      byte[] input = store.input(Bytes32.of(hashes, at)).orElse(new byte[0]);
      out.u32(input.length).raw(input);
    }
    return out.toArray();
  }

  @GetMapping("/accepted")
  byte[] accepted(
      @RequestParam(name = "after", defaultValue = "0") long cursor, HttpServletRequest request) {
    return limited(request, PAGE_BYTES_PER_TOKEN, () -> store.page(cursor).encode());
  }

  private byte[] limited(HttpServletRequest request, int bytesPerToken, Supplier<byte[]> read) {
    if (limit.retryAfterS(clients.key(request), clockMs.getAsLong()) > 0) {
      throw new ReadProblem(429, "TOO_MANY_REQUESTS", "Too many reads. Retry in a second.");
    }
    byte[] response = read.get();
    charge(request, response.length / bytesPerToken);
    return response;
  }

  /** Takes the tokens even if that overdraws the allowance, since the work is done. */
  private void charge(HttpServletRequest request, int tokens) {
    limit.charge(clients.key(request), tokens, clockMs.getAsLong());
  }

  static Bytes32 parseHash(String hex) {
    try {
      return Bytes32.fromHex(hex);
    } catch (ProtocolException _) {
      throw new ReadProblem(400, "MALFORMED", "A hash is 0x and 64 hexadecimal digits.");
    }
  }
}
