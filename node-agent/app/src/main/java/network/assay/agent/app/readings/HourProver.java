package network.assay.agent.app.readings;

import java.util.List;
import java.util.function.Supplier;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Tee;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.telemetry.Proofs;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.service.telemetry.BatchSender;
import network.assay.oracle.verify.telemetry.ConfirmationProof;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the proofs that raise an hour's grade.
 *
 * @param confirmations the device's recent GPU challenges, newest first
 */
public record HourProver(
    Schedule schedule, Address device, Tee tee, Supplier<List<ConfirmationProof>> confirmations)
    implements BatchSender.Prover {
  private static final Logger LOG = LoggerFactory.getLogger(HourProver.class);

  @Override
  public Proofs prove(long slot, Bytes32 beacon, List<Bytes32> payloadHashes) {
    long hour = schedule.hourOf(slot);
    long slotsLeft = schedule.lastSlot(hour) - slot;
    // An active hour always has a batch in its last third, so earlier ones need no confirmation.
    byte[] confirmation =
        slotsLeft * 3 < schedule.slotsPerHour() ? confirmation(hour) : new byte[0];
    if (slotsLeft == 0 && tee.attests()) {
      try {
        Bytes32 reportData = Proofs.reportData(device, beacon, payloadHashes);
        byte[] evidence = tee.attest(reportData, schedule.slotEndS(slot)).evidence();
        return new Proofs(confirmation, payloadHashes, evidence);
      } catch (PortException | ProtocolException e) {
        LOG.warn("This hour's readings are not attested: {}", e.getMessage());
      }
    }
    return new Proofs(confirmation, List.of(), new byte[0]);
  }

  private byte[] confirmation(long hour) {
    return confirmations.get().stream()
        .filter(proof -> proof.startedBefore(schedule.hourEndS(hour)))
        .findFirst()
        .map(ConfirmationProof::encode)
        .orElse(new byte[0]);
  }
}
