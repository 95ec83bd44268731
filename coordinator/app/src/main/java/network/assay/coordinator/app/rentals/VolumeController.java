package network.assay.coordinator.app.rentals;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.app.api.ByteRange;
import network.assay.coordinator.app.json.ApiJson;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Backups;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Rentals;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * restic's REST backend, version 2. The password of the basic authentication selects the volume. A
 * rental's device can read and add files; {@link VolumeHistory} says what it can delete.
 */
@RestController
public class VolumeController {
  private static final String LISTING_TYPE = "application/vnd.x.restic.rest.v2";
  private static final Pattern ROUTE =
      Pattern.compile("/?(?:(config)|(data|keys|locks|snapshots|index)/([0-9a-f]{64})?)?");
  private static final Pattern CREDENTIALS =
      Pattern.compile("(rental|0x[0-9a-fA-F]{40}):([0-9a-f]{64})");

  private final Database database;
  private final Volumes volumes;

  public VolumeController(Database database, Volumes volumes) {
    this.database = database;
    this.volumes = volumes;
  }

  private record Listed(String name, long size) {}

  @Operation(summary = "Reads or lists files of a volume, as restic's REST backend does")
  @ApiResponse(responseCode = "200", description = "The file or the list")
  @GetMapping("/v1/volume/{*path}")
  void readVolume(
      @PathVariable("path") String path, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    serve(path, request, response);
  }

  @Operation(summary = "Adds a file to a volume")
  @ApiResponse(responseCode = "200", description = "The file is stored")
  @PostMapping("/v1/volume/{*path}")
  void addToVolume(
      @PathVariable("path") String path, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    serve(path, request, response);
  }

  @Operation(
      summary = "Deletes a file of a volume. A device deletes only its own uploads for good.")
  @ApiResponse(responseCode = "200", description = "The file is gone")
  @DeleteMapping("/v1/volume/{*path}")
  void deleteFromVolume(
      @PathVariable("path") String path, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    serve(path, request, response);
  }

  @Operation(summary = "Sets a snapshot aside that a starting rental cannot restore")
  @ApiResponse(
      responseCode = "200",
      description = "The id of the snapshot to try next; empty if none is left")
  @PostMapping("/v1/volume/damaged/{snapshot}")
  void skipSnapshot(
      @PathVariable("snapshot") String snapshot,
      HttpServletRequest request,
      HttpServletResponse response)
      throws IOException {
    Volumes.Writer access = authenticate(request);
    if (access.isOwner()) {
      throw missing();
    }
    response.setContentType("text/plain");
    response.getWriter().write(volumes.skip(access, snapshot).orElse(""));
  }

  private void serve(String path, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    Volumes.Writer access = authenticate(request);
    Matcher route = ROUTE.matcher(path);
    if (!route.matches()) {
      throw missing();
    }
    if (route.group(1) != null) {
      file(new Volumes.Name(access.volume(), "config", "config"), access, request, response);
    } else if (route.group(3) != null) {
      file(
          new Volumes.Name(access.volume(), route.group(2), route.group(3)),
          access,
          request,
          response);
    } else if (route.group(2) != null) {
      List<Listed> files =
          volumes.list(access.volume(), route.group(2)).stream()
              .map(entry -> new Listed(entry.name(), entry.bytes()))
              .toList();
      response.setHeader("Content-Type", LISTING_TYPE);
      response.getOutputStream().write(ApiJson.MAPPER.writeValueAsBytes(files));
    }
    // What is left is restic's request to create the folders, which this store does not have.
  }

  private void file(
      Volumes.Name name,
      Volumes.Writer access,
      HttpServletRequest request,
      HttpServletResponse response)
      throws IOException {
    switch (request.getMethod()) {
      case "POST" -> {
        long bytes = request.getContentLengthLong();
        if (bytes < 1 || bytes > Volumes.FILE_BYTES_MAX) {
          throw RefusedException.tooLarge(
              "OBJECT_TOO_LARGE",
              "A volume's file needs a Content-Length of 1 to " + Volumes.FILE_BYTES_MAX + ".");
        }
        volumes.add(access, name, bytes, request.getInputStream());
      }
      case "DELETE" -> volumes.delete(access, name);
      default -> send(volumes.find(name).orElseThrow(VolumeController::missing), request, response);
    }
  }

  private void send(
      Volumes.StoredEntry entry, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    ByteRange range;
    try {
      range =
          ByteRange.parse(Objects.toString(request.getHeader("Range"), ""), entry.bytes())
              .orElse(new ByteRange(0, entry.bytes() - 1));
    } catch (ByteRange.Unsatisfiable _) {
      response.setStatus(HttpServletResponse.SC_REQUESTED_RANGE_NOT_SATISFIABLE);
      return;
    }
    response.setContentType("application/octet-stream");
    response.setContentLengthLong(range.length());
    if (range.length() < entry.bytes()) {
      response.setStatus(HttpServletResponse.SC_PARTIAL_CONTENT);
      response.setHeader(
          "Content-Range", "bytes %d-%d/%d".formatted(range.from(), range.to(), entry.bytes()));
    }
    if (request.getMethod().equals("GET")) {
      try (InputStream in = volumes.open(entry, range.from(), range.length())) {
        long _ = in.transferTo(response.getOutputStream());
      }
    }
  }

  private Volumes.Writer authenticate(HttpServletRequest request) {
    String header = Objects.toString(request.getHeader("Authorization"), "");
    String decoded =
        header.matches("Basic ([A-Za-z0-9+/]{4}){1,64}([A-Za-z0-9+/]{2}[A-Za-z0-9+/=]=)?")
            ? new String(Base64.getDecoder().decode(header.substring(6)), StandardCharsets.UTF_8)
            : "";
    Matcher credentials = CREDENTIALS.matcher(decoded);
    Optional<Volumes.Writer> access = Optional.empty();
    if (credentials.matches()) {
      access =
          credentials.group(1).equals("rental")
              ? ofRental(
                  credentials.group(2), removesData(request.getMethod(), request.getRequestURI()))
              : ofOwner(Address.fromHex(credentials.group(1)), credentials.group(2));
    }
    return access.orElseThrow(
        () -> RefusedException.unauthorized("WRONG_TOKEN", "These credentials open no volume."));
  }

  /** Whether a request may do more than read, add to a repository, or unlock it. */
  static boolean removesData(String method, String path) {
    return switch (method) {
      case "DELETE" -> !path.matches("/v1/volume/+locks/[0-9a-f]{64}");
      case "POST" -> !path.matches("/v1/volume/+(data|index|locks|snapshots)/[0-9a-f]{64}");
      default -> false;
    };
  }

  /**
   * A device's access ends with its last snapshot, or when another rental takes the volume. Once
   * its job has closed, the owner may prune and rely on what it has saved, so it can only add.
   */
  private Optional<Volumes.Writer> ofRental(String token, boolean removesData) {
    return database.transaction(tx ->
        Rentals.withVolumeToken(tx, token)
            .map(row -> Rental.load(tx, row.jobId()))
            .filter(rental -> rental.mayWrite() && (rental.isOpen() || !removesData))
            .map(rental ->
                new Volumes.Writer(
                    rental.row().volume().orElseThrow(),
                    rental.job().order().consumer(),
                    rental.row().volumeOrder(),
                    rental.row().volumeBytes().isPresent())));
  }

  /** Only a rental creates a volume. */
  private Optional<Volumes.Writer> ofOwner(Address consumer, String token) {
    Bytes32 volume = Backups.volumeId(consumer, RentalTerms.hash(token));
    return volumes
        .find(new Volumes.Name(volume, "config", "config"))
        .map(_ -> new Volumes.Writer(volume, consumer, 0, false));
  }

  private static RefusedException missing() {
    return RefusedException.notFound("NO_SUCH_OBJECT", "The volume has no such file.");
  }
}
