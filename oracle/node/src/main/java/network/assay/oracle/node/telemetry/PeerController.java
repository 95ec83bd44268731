package network.assay.oracle.node.telemetry;

import java.util.List;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.service.telemetry.TelemetryHttp;
import network.assay.oracle.node.read.ReadProblem;
import network.assay.oracle.report.telemetry.Agreement;
import network.assay.oracle.report.telemetry.HourStatus;
import network.assay.oracle.report.telemetry.QuorumSigner;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** The state of the agreement, from memory. Reading it changes nothing, so it is public. */
@RestController
@RequestMapping(TelemetryHttp.ROOT)
final class PeerController {
  /** The unreported hours that this oracle works on. */
  record Hours(List<HourStatus> hours) {
    Hours {
      hours = List.copyOf(hours); // Refuses null elements in a peer's response.
    }
  }

  private final Agreement agreement;
  private final QuorumSigner signer;

  PeerController(Agreement agreement, QuorumSigner signer) {
    this.agreement = agreement;
    this.signer = signer;
  }

  @GetMapping(path = "/hours", produces = MediaType.APPLICATION_JSON_VALUE)
  Hours hours() {
    return new Hours(agreement.statuses());
  }

  @GetMapping(path = "/signatures/{digest}", produces = MediaType.APPLICATION_OCTET_STREAM_VALUE)
  byte[] signature(@PathVariable("digest") String digest) {
    return signer
        .signatureOf(InputController.parseHash(digest))
        .map(Signature::toArray)
        .orElseThrow(() ->
            new ReadProblem(404, "INPUT_UNAVAILABLE", "This oracle has not signed that digest."));
  }
}
