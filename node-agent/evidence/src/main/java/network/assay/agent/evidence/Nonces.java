package network.assay.agent.evidence;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import network.assay.agent.execute.Signed;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.EvidenceBundle.SignedNonce;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TelemetryNonce;

/** Encodes the oracles' nonces (bundle section 11), which prove that telemetry is fresh. */
public final class Nonces {
  private Nonces() {}

  /** Encodes the nonces in ascending order of the oracles' addresses. */
  public static byte[] encode(SortedMap<Address, Signed<TelemetryNonce>> nonces) {
    List<SignedNonce> out = new ArrayList<>();
    for (Map.Entry<Address, Signed<TelemetryNonce>> entry : nonces.entrySet()) {
      TelemetryNonce nonce = entry.getValue().message();
      out.add(
          new SignedNonce(
              entry.getKey(), nonce.nonce(), nonce.issuedAt(), entry.getValue().signature()));
    }
    return EvidenceBundle.encodeNonces(out);
  }

  /** Decodes a trusted section from the agent's own journal. */
  public static List<SignedNonce> decode(byte[] section) {
    ByteReader in = new ByteReader(section);
    int count = in.u8();
    List<SignedNonce> out = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      out.add(
          new SignedNonce(
              in.address(), in.bytes32(), in.u40(), Signature.of(in.raw(Signature.SIZE))));
    }
    in.end();
    return out;
  }
}
