package network.assay.contracts.service.dispute;

import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * An oracle's statement of its TLS key fingerprint (pin). The oracle signs the statement with its
 * oracle key, in the DisputeCourt's EIP-712 domain.
 */
public record TlsKey(Bytes32 pin) implements TypedStruct {
  public static final StructType TYPE = StructType.of("TlsKey(bytes32 pin)");

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {pin};
  }
}
