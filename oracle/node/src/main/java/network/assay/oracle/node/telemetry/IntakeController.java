package network.assay.oracle.node.telemetry;

import jakarta.servlet.http.HttpServletRequest;
import network.assay.contracts.protocol.telemetry.SignedBatch;
import network.assay.contracts.service.telemetry.BatchReceipt;
import network.assay.contracts.service.telemetry.Beacon;
import network.assay.contracts.service.telemetry.TelemetryHttp;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** The routes for devices. */
@RestController
@RequestMapping(path = TelemetryHttp.ROOT, produces = MediaType.APPLICATION_JSON_VALUE)
public final class IntakeController {
  private final RequestBodies bodies = new RequestBodies();
  private final Intake intake;
  private final TelemetryChain chain;

  IntakeController(Intake intake, TelemetryChain chain) {
    this.intake = intake;
    this.chain = chain;
  }

  @GetMapping("/beacon")
  Beacon beacon() {
    return chain.beacon();
  }

  @PostMapping("/batches")
  BatchReceipt post(HttpServletRequest request) {
    return bodies.read(request, SignedBatch.BYTES_MAX, intake::accept);
  }
}
