package network.assay.oracle.report;

import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TypedStruct;

/** A self-contained signed statement, whose content and signer anyone can verify. */
public sealed interface Statement permits Signed, Listed {
  /** Returns the struct that was signed. */
  TypedStruct body();

  Signature signature();

  /** Returns the list entry and its Merkle path to the body's root; empty for a plain struct. */
  byte[] shown();
}
