package network.assay.coordinator.app.api;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.content.UploadGrant;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.json.Decimal;
import network.assay.coordinator.app.json.JobId;
import network.assay.coordinator.app.objects.Claim;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.problem.RefusedException;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/**
 * Transfers large files. {@code POST} and {@code PUT /v1/uploads/{root}} upload an order's inputs,
 * and {@code GET /v1/jobs/{jobId}/objects/{root}} downloads a job's outputs.
 */
@RestController
public class ObjectController {
  private static final String SCHEME = "Assay ";
  private static final String GRANT = "`Assay 0x…`: the consumer's signature of the upload grant";
  private static final long AHEAD_S_MAX = 24 * 3_600;
  private static final int BUFFER_BYTES = 64 * 1024;

  private final StoredObjects objects;
  private final Chain chain;
  private final JobQueryService queries;

  public ObjectController(StoredObjects objects, Chain chain, JobQueryService queries) {
    this.objects = objects;
    this.chain = chain;
    this.queries = queries;
  }

  record Upload(
      Bytes32 root,
      long bytes,
      @Schema(description = "The offset at which to continue") long received,
      boolean whole,
      long partBytesMax) {}

  @Operation(summary = "Reserves space for a large file and returns how much of it has arrived")
  @PostMapping("/v1/uploads/{root}")
  Upload ask(
      @PathVariable("root") String root,
      @Parameter(description = "The whole file's length") @RequestParam("bytes") String bytes,
      @Parameter(description = "The grant's expiry in chain time") @RequestParam("until")
          String until,
      @Parameter(description = GRANT) @RequestHeader("Authorization") Optional<String> by)
      throws IOException {
    Claim claim = claim(root, bytes, until, by);
    objects.reserve(claim);
    return answer(claim);
  }

  private Upload answer(Claim claim) throws IOException {
    long received = objects.received(claim);
    return new Upload(
        claim.root(),
        claim.bytes(),
        received,
        received == claim.bytes(),
        StoredObjects.PART_BYTES_MAX);
  }

  @Operation(summary = "Appends the next part. Bytes that arrived before an interruption are kept.")
  @RequestBody(content = @Content(mediaType = "application/octet-stream"))
  @PutMapping("/v1/uploads/{root}")
  Upload take(
      @PathVariable("root") String root,
      @Parameter(description = "The whole file's length") @RequestParam("bytes") String bytes,
      @Parameter(description = "The grant's expiry in chain time") @RequestParam("until")
          String until,
      @Parameter(description = "The bytes that have arrived") @RequestParam("from") String from,
      @Parameter(description = GRANT) @RequestHeader("Authorization") Optional<String> by,
      HttpServletRequest request)
      throws IOException {
    long declared = request.getContentLengthLong();
    if (declared > StoredObjects.PART_BYTES_MAX) {
      throw RefusedException.tooLarge(
          "The part has %s bytes, but the limit is %s."
              .formatted(declared, StoredObjects.PART_BYTES_MAX));
    }
    Claim claim = claim(root, bytes, until, by);
    long start = new Decimal("from", from).toLong(63);
    if (start + Math.max(0, declared) > claim.bytes()) {
      throw RefusedException.malformed(
          "OBJECT_TOO_LONG",
          "The object has %d bytes, so a part of %d bytes at offset %d does not fit."
              .formatted(claim.bytes(), declared, start));
    }
    objects.reserve(claim);
    try (StoredObjects.Incoming part = objects.append(claim, start);
        InputStream in = request.getInputStream()) {
      byte[] buffer = new byte[BUFFER_BYTES];
      long total = 0;
      for (int got = in.read(buffer); got >= 0; got = in.read(buffer)) {
        total += got;
        if (total > StoredObjects.PART_BYTES_MAX) {
          throw RefusedException.tooLarge(
              "The part exceeds the limit of " + StoredObjects.PART_BYTES_MAX + " bytes.");
        }
        part.write(buffer, 0, got);
      }
    }
    return answer(claim);
  }

  /**
   * Verifies the consumer's signed upload permission. The signer must hold payment tokens, so that
   * nobody can get more storage quota for free by creating new accounts.
   */
  private Claim claim(String root, String bytes, String until, Optional<String> by) {
    UploadGrant grant =
        new UploadGrant(
            chain.self(),
            Bytes32.fromHex(root),
            new Decimal("bytes", bytes).toLong(63),
            new Decimal("until", until).toLong(40));
    long nowS = chain.nowS();
    if (grant.validUntilS() < nowS || grant.validUntilS() > nowS + AHEAD_S_MAX) {
      throw RefusedException.conflict(
          "GRANT_EXPIRED",
          "until must be from %d to %d (chain time), but is %d."
              .formatted(nowS, nowS + AHEAD_S_MAX, grant.validUntilS()));
    }
    Signature signature =
        by.filter(text -> text.startsWith(SCHEME))
            .map(text -> Signature.fromHex(text.substring(SCHEME.length())))
            .orElseThrow(() ->
                RefusedException.malformed(
                    "MISSING_SIGNATURE",
                    "The header Authorization: Assay 0x<signature> is required."));
    Optional<Address> signer = grant.signer(signature);
    if (signer.isEmpty() || chain.tokenBalance(signer.get()).signum() == 0) {
      throw RefusedException.forbidden(
          "UNKNOWN_CONSUMER",
          "\"%s\" must be signed by an account that holds the payment token, but was signed by %s."
              .formatted(grant.text(), signer.map(Address::hex).orElse("nobody")));
    }
    return Claim.ofConsumer(signer.get(), grant.root(), grant.bytes());
  }

  @Operation(summary = "A large file of the result, sealed")
  @ByteRange.Responses
  @GetMapping("/v1/jobs/{id}/objects/{root}")
  void result(
      @PathVariable("id") String id,
      @PathVariable("root") String rootText,
      @Parameter(description = "One range of bytes") @RequestHeader("Range") Optional<String> range,
      HttpServletResponse response)
      throws IOException {
    var _ = queries.find(id);
    Bytes32 root = Bytes32.fromHex(rootText);
    long total = objects.bytes(Claim.resultHolder(JobId.parse(id).value()), root);
    Optional<ByteRange> part;
    try {
      part = range.isEmpty() ? Optional.empty() : ByteRange.parse(range.get(), total);
    } catch (ByteRange.Unsatisfiable e) {
      response.setHeader("Content-Range", "bytes */" + total);
      response.setStatus(416);
      return;
    }
    ByteRange wanted = part.orElse(new ByteRange(0, total - 1));
    try (InputStream in = objects.open(root, wanted.from(), wanted.length())) {
      response.setStatus(part.isPresent() ? 206 : 200);
      response.setContentType("application/octet-stream");
      response.setContentLengthLong(wanted.length());
      response.setHeader("Accept-Ranges", "bytes");
      response.setHeader("ETag", "\"" + root.hex() + "\"");
      part.ifPresent(p ->
          response.setHeader("Content-Range", "bytes %d-%d/%d".formatted(p.from(), p.to(), total)));
      long _ = in.transferTo(response.getOutputStream());
    }
  }
}
