package network.assay.oracle.report;

import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TypedStruct;

/** A struct with an unverified signature. */
public record Signed<T extends TypedStruct>(T body, Signature signature) implements Statement {
  @Override
  public byte[] shown() {
    return new byte[0];
  }
}
