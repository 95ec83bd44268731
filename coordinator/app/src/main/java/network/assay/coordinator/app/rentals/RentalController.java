package network.assay.coordinator.app.rentals;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.websocket.DeploymentException;
import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TopUp;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.service.spring.WebSockets;
import network.assay.coordinator.app.api.JobQueryService;
import network.assay.coordinator.app.json.JsonBody;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.services.HealthCheck;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.RentalEndings;
import network.assay.coordinator.app.store.Rentals;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** The consumer's side of a rental. */
@RestController
public class RentalController {
  private static final int BODY_BYTES_MAX = 512 * 1024;
  private static final int MINUTES_MAX = RentalTerms.TIME_MAX_S / RentalTerms.VOUCHER_S;

  private final Database database;
  private final JobQueryService queries;
  private final Tunnels tunnels;
  private final RentalBilling billing;
  private final RentalCover cover;
  private final RentalServices services;
  private final VolumeReservations reservations;
  private final LongSupplier clockMs;

  public RentalController(
      Database database,
      JobQueryService queries,
      Tunnels tunnels,
      RentalBilling billing,
      RentalCover cover,
      RentalServices services,
      VolumeReservations reservations,
      LongSupplier clockMs) {
    this.billing = billing;
    this.cover = cover;
    this.services = services;
    this.reservations = reservations;
    this.database = database;
    this.queries = queries;
    this.tunnels = tunnels;
    this.clockMs = clockMs;
  }

  @Schema(description = "A rented machine. Its computation is not verified.")
  record RentalView(
      Address provider,
      @Schema(description = "The offer's price, at which the escrow is funded")
          BigInteger pricePerSecond,
      @Schema(description = "What its vouchers pay; half of that if it is interruptible")
          BigInteger paidPerSecond,
      boolean interruptible,
      BigInteger funded,
      long startedAtS,
      @Schema(description = "The time in which the machine was reachable, which is billed")
          long reachableS,
      boolean reachable,
      boolean stopped,
      @Schema(description = "Whether its device still works on it, if only on its last snapshot")
          boolean attended,
      @Schema(description = "The longest time that its device offers") long timeMaxS,
      @Nullable String hostKey,
      @Nullable Signature hostKeySignature,
      @Schema(description = "Whether its device has reported that the machine is gone")
          boolean gone,
      @Schema(description = "Whether the next rental of its volume must wait for its last snapshot")
          boolean holdsVolume,
      @Schema(description = "Its device's warning, or why the machine is gone") String note,
      @Schema(description = "The end of the time that wallet, stake and offer cover; 0 if unknown")
          long coveredUntilS,
      @Schema(description = "Why that is less than the signed time; empty if it is not")
          String shortfall,
      @Schema(description = "The size of its volume's files, if its device reports that")
          @Nullable Long volumeBytes,
      @Schema(description = "The size of files for which space is reserved")
          @Nullable Long volumeSizeBytes) {}

  public record RentalVoucher(int minute, Signature signature) {}

  public record RentalTranche(
      BigInteger funded,
      BigInteger amount,
      long validAfterS,
      long validBeforeS,
      Signature signature) {}

  public record RentalPayments(
      String token, List<RentalVoucher> vouchers, List<RentalTranche> tranches) {}

  public record RentalStop(
      String token, @Schema(description = "Give up the last snapshot") @Nullable Boolean discard) {}

  public record HealthPath(String token, String path) {}

  @Operation(summary = "Tries a health path on a service's machine, without changing its own")
  @PostMapping("/v1/rentals/{id}/health")
  HealthCheck tryHealthPath(
      @PathVariable("id") String id, @JsonBody(bytesMax = 1_024) HealthPath body)
      throws InterruptedException {
    Rental rental = load(id);
    rental.authorize(body.token());
    return services.tryHealthPath(rental, body.path());
  }

  @Operation(summary = "The state of a rental, and its SSH host key")
  @GetMapping("/v1/rentals/{id}")
  RentalView rental(@PathVariable("id") String id) {
    Rental rental = load(id);
    Rentals.Row row = rental.row();
    Optional<RentalCover.Cover> covered =
        cover.of(
            rental,
            row.isGone() || !rental.isOpen() ? Long.MAX_VALUE : RentalCover.FOR_CONSUMERS_MS);
    return new RentalView(
        rental.provider(),
        rental.price(),
        rental.paidPerSecond(),
        rental.isInterruptible(),
        rental.funded(),
        rental.startedAtS(),
        row.reachableMs() / 1_000,
        isReachable(rental),
        row.stopped() || rental.stopping(),
        row.isAttended(clockMs.getAsLong()),
        cover.timeMaxS(rental),
        row.hostKey().map(Rentals.HostKey::key).orElse(null),
        row.hostKey().map(Rentals.HostKey::signature).orElse(null),
        row.isGone(),
        rental.holdsVolume(clockMs.getAsLong()),
        row.note(),
        covered.map(RentalCover.Cover::untilS).orElse(0L),
        covered.map(RentalCover.Cover::cause).orElse(""),
        row.volumeBytes().orElse(null),
        reservations.sizeOf(rental).orElse(null));
  }

  @Operation(summary = "Deposits vouchers and top-ups, which are released as the rental runs")
  @PostMapping("/v1/rentals/{id}/payments")
  RentalView payRental(
      @PathVariable("id") String id, @JsonBody(bytesMax = BODY_BYTES_MAX) RentalPayments body) {
    Rental rental = load(id);
    rental.authorize(body.token());
    if (!rental.isOpen() || rental.stopping() || rental.row().stopped() || rental.row().isGone()) {
      throw RefusedException.conflict("NOT_RUNNING", "The rental has ended.");
    }
    List<Rentals.MinuteVoucher> vouchers =
        body.vouchers().stream().map(RentalController::voucher).toList();
    List<Rentals.Tranche> tranches =
        body.tranches().stream().map(each -> tranche(rental, each)).toList();
    database.run(tx -> {
      Rentals.putVouchers(tx, rental.jobId(), vouchers);
      Rentals.putTranches(tx, rental.jobId(), tranches);
      if (Rentals.trancheCount(tx, rental.jobId()) > RentalTerms.BATCH_MAX) {
        throw RefusedException.malformed(
            "TOO_MANY", "A rental has at most " + RentalTerms.BATCH_MAX + " top-ups.");
      }
    });
    return rental(id);
  }

  private static Rentals.MinuteVoucher voucher(RentalVoucher given) {
    if (given.minute() < 1 || given.minute() > MINUTES_MAX) {
      throw RefusedException.malformed(
          "OUT_OF_RANGE", "A voucher's minute must be from 1 to " + MINUTES_MAX + ".");
    }
    return new Rentals.MinuteVoucher(given.minute(), given.signature());
  }

  private static Rentals.Tranche tranche(Rental rental, RentalTranche given) {
    TopUp checked = new TopUp(rental.jobId(), given.funded(), given.amount());
    if (given.validAfterS() < 0 || given.validBeforeS() <= given.validAfterS()) {
      throw RefusedException.malformed("OUT_OF_RANGE", "A top-up must be valid for some time.");
    }
    return new Rentals.Tranche(
        checked.funded(),
        checked.amount(),
        given.validAfterS(),
        given.validBeforeS(),
        given.signature());
  }

  @Operation(summary = "Stops a rental's billing at once, and tells its device to end it")
  @PostMapping("/v1/rentals/{id}/stop")
  RentalView stopRental(
      @PathVariable("id") String id, @JsonBody(bytesMax = 1_024) RentalStop body) {
    Rental rental = load(id);
    rental.authorize(body.token());
    database.run(tx -> {
      Rentals.stop(tx, rental.jobId());
      RentalEndings.consumerEnds(tx, rental.jobId(), clockMs.getAsLong());
      if (Objects.requireNonNullElse(body.discard(), false)) {
        Rentals.discard(tx, rental.jobId());
      }
    });
    services.retire(rental);
    return rental(id);
  }

  @Operation(
      summary =
          "One SSH connection, upgraded to `websocket` or `assay-ssh`. Send the token as a bearer token.")
  @ApiResponse(responseCode = "101", description = "The connection is upgraded")
  @GetMapping("/v1/rentals/{id}/ssh")
  void rentalSsh(
      @PathVariable("id") String id, HttpServletRequest request, HttpServletResponse response)
      throws IOException, DeploymentException, ServletException {
    Rental rental = load(id);
    rental.authorize(
        Objects.toString(request.getHeader("Authorization"), "").replaceFirst("^Bearer ", ""));
    if (!isReachable(rental)) {
      throw RefusedException.conflict("NOT_RUNNING", "The machine is not reachable.");
    }
    if (!WebSockets.isRequested(request) && !StreamSide.isRequested(request)) {
      throw RefusedException.malformed("NOT_A_WEBSOCKET", "This route is a WebSocket.");
    }
    if (!billing.hasPaid(rental)) {
      throw RefusedException.conflict("NOT_RUNNING", "The rental's first voucher is missing.");
    }
    Tunnel tunnel = tunnels.open(rental.jobId());
    if (StreamSide.isRequested(request)) {
      StreamSide.upgrade(request, response, tunnel);
    } else {
      WebSockets.upgrade(request, response, new WebSocketSide(tunnel));
    }
  }

  private boolean isReachable(Rental rental) {
    return rental.isOpen()
        && !rental.stopping()
        && !rental.row().stopped()
        && rental.row().isReachable(clockMs.getAsLong());
  }

  private Rental load(String id) {
    long jobId = queries.find(id).jobId();
    return database.transaction(tx -> Rental.load(tx, jobId));
  }
}
