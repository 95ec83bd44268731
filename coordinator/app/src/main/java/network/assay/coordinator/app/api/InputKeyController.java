package network.assay.coordinator.app.api;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.ArraySchema;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.content.InputKey;
import network.assay.coordinator.app.api.model.HardwareRequest;
import network.assay.coordinator.app.api.model.QuoteRequest;
import network.assay.coordinator.app.json.Decimal;
import network.assay.coordinator.app.json.JsonBody;
import network.assay.coordinator.app.orders.QuoteService;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.InputKeys;
import network.assay.coordinator.app.store.InputKeys.Published;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * {@code POST /v1/input-keys} and {@code GET /v1/input-keys/{digest}/evidence}: serves the device
 * keys to which a consumer can seal a job's input. The consumer verifies the device's signature and
 * TEE evidence, and need not trust the coordinator.
 */
@RestController
public class InputKeyController {
  private static final int BODY_BYTES_MAX = 64 * 1024;

  /** The documented limit on the devices that a consumer may exclude in one request. */
  private static final int AVOIDED_MAX = 16;

  private final QuoteService quotes;
  private final Database database;

  public InputKeyController(QuoteService quotes, Database database) {
    this.quotes = quotes;
    this.database = database;
  }

  @Schema(name = "InputKeyAsk", description = "See QuoteAsk for the common fields")
  public record InputKeyRequest(
      String spec,
      String grade,
      @Nullable Bytes32 deviceClass,
      @Nullable HardwareRequest hardware,
      @Nullable Decimal regions,
      Decimal priceMax,
      @Nullable Decimal budget,
      @ArraySchema(maxItems = AVOIDED_MAX) @Nullable List<Address> avoid) {
    QuoteService.Ask toAsk() {
      return new QuoteRequest(spec, grade, deviceClass, hardware, regions, priceMax, budget, null)
          .toAsk();
    }
  }

  record InputKeyResponse(
      Bytes32 digest, InputKey inputKey, Signature signature, int evidenceBytes) {}

  @Operation(summary = "The key to which an input can be sealed")
  @PostMapping("/v1/input-keys")
  InputKeyResponse choose(@JsonBody(bytesMax = BODY_BYTES_MAX) InputKeyRequest body) {
    Set<Address> avoided = new HashSet<>(Objects.requireNonNullElse(body.avoid(), List.of()));
    QuoteService.Ask ask = body.toAsk();
    while (true) {
      Address device = quotes.reader(ask, avoided);
      Optional<Published> found = database.transaction(tx -> InputKeys.newest(tx, device));
      if (found.isPresent()) {
        Published key = found.get();
        return new InputKeyResponse(
            key.digest(), key.key(), key.signature(), key.evidence().length);
      }
      // The device offers sealed inputs, but has not published a key.
      avoided.add(device);
      if (avoided.size() > 2 * AVOIDED_MAX) {
        throw RefusedException.unavailable(
            "NO_INPUT_KEY", "No device has published a key yet. Retry shortly.");
      }
    }
  }

  @Operation(summary = "The TEE evidence for a device's key")
  @ApiResponse(
      responseCode = "200",
      description = "The evidence",
      content = @Content(mediaType = "application/octet-stream"))
  @GetMapping("/v1/input-keys/{digest}/evidence")
  ResponseEntity<byte[]> evidence(@PathVariable("digest") String digest) {
    return ResponseEntity.ok()
        .contentType(MediaType.APPLICATION_OCTET_STREAM)
        .body(find(digest).evidence());
  }

  @Operation(summary = "A device's key, by its digest")
  @GetMapping("/v1/input-keys/{digest}")
  InputKeyResponse inputKey(@PathVariable("digest") String digest) {
    Published key = find(digest);
    return new InputKeyResponse(key.digest(), key.key(), key.signature(), key.evidence().length);
  }

  private Published find(String digest) {
    Bytes32 wanted = Bytes32.fromHex(digest);
    return database
        .transaction(tx -> InputKeys.find(tx, wanted))
        .orElseThrow(() ->
            RefusedException.notFound(
                "UNKNOWN_INPUT_KEY", "The device has rotated its key. Request the current one."));
  }
}
