package network.assay.agent.app.inference.journal;

import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.wire.WindowEntry;

/**
 * A signed response without its content.
 *
 * @param epoch the committee epoch of its session
 * @param attestation the id of the enclave that countersigned it, or zero
 * @param servedMs Unix time
 */
public record ServedResponse(WindowEntry entry, long epoch, Bytes32 attestation, long servedMs) {
  public InferenceRequest request() {
    return InferenceRequest.fromWords(entry.getRequest().getWords().toByteArray());
  }

  public InferenceResponse response() {
    return InferenceResponse.fromWords(entry.getResponse().getWords().toByteArray());
  }

  public InferenceSession session() {
    return InferenceSession.fromWords(entry.getSession().toByteArray());
  }

  /** Equal for the turns of one run, and otherwise unique. */
  public Bytes32 run() {
    InferenceRequest request = request();
    return request
        .turn()
        .map(turn -> Keccak.hash(Bytes.start().raw(request.session()).u64(turn.run()).toArray()))
        .orElseGet(() -> response().request());
  }

  /** What these responses earn before fees. Audit fees go to the oracles. */
  public static BigInteger pay(List<ServedResponse> responses) {
    return responses.stream()
        .map(served -> served.response().amount())
        .reduce(BigInteger.ZERO, BigInteger::add);
  }
}
