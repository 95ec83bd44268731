package network.assay.coordinator.app.api;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.servlet.http.HttpServletRequest;
import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.app.faucet.Faucet;
import network.assay.coordinator.app.json.JsonBody;
import network.assay.coordinator.app.uploads.Upload;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** {@code POST /v1/faucet}, which exists where test dollars are free. */
@RestController
public class FaucetController {
  private final Faucet faucet;

  public FaucetController(Faucet faucet) {
    this.faucet = faucet;
  }

  public record FaucetRequest(Address address, @Nullable Boolean dollarsOnly) {}

  record FaucetResponse(
      Address address,
      BigInteger money,
      @Schema(description = "In wei") BigInteger coins,
      List<String> transactions) {}

  @Operation(
      summary = "Test dollars where they are free, with gas on development chains; elsewhere 404")
  @PostMapping("/v1/faucet")
  FaucetResponse give(@JsonBody(bytesMax = 1_024) FaucetRequest body, HttpServletRequest request) {
    boolean withGas = !Boolean.TRUE.equals(body.dollarsOnly());
    List<String> transactions = faucet.give(body.address(), withGas, Upload.of(request).client());
    BigInteger coins = withGas ? Faucet.GAS_WEI : BigInteger.ZERO;
    return new FaucetResponse(body.address(), Faucet.MONEY, coins, transactions);
  }
}
