package network.assay.contracts.service.dispute;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.DrawReveal;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.wire.SignedStruct;

/**
 * Selects a job's valid reveals from untrusted messages. A reveal is a committee member's signed
 * seed, which determines that member's random sample.
 */
public final class Reveals {
  private Reveals() {}

  /**
   * Returns the first valid reveal of each committee member. A faulty member can sign any number of
   * seeds, so a provider has to answer only one sample per member. Only the first {@code
   * committee.n()} messages are read.
   */
  public static Map<Address, SignedStruct> byMember(
      List<SignedStruct> reveals, long jobId, Committee committee, Eip712Domain domain) {
    Map<Address, SignedStruct> found = new LinkedHashMap<>();
    for (SignedStruct signed : reveals.subList(0, Math.min(reveals.size(), committee.n()))) {
      try {
        DrawReveal reveal = DrawReveal.fromWords(signed.getWords().toByteArray());
        if (reveal.jobId() == jobId && reveal.epoch() == committee.epoch()) {
          SignedStructs.signer(reveal, signed, domain)
              .filter(member -> committee.indexOf(member) >= 0)
              .ifPresent(member -> found.putIfAbsent(member, signed));
        }
      } catch (ProtocolException malformed) {
        // One malformed reveal must not hide the others.
      }
    }
    return found;
  }
}
