package network.assay.coordinator.app.web;

import network.assay.contracts.protocol.Bytes32;

/**
 * Models that the page sells embeddings of, 384 numbers each, by their registered hashes;
 * docs/reference/built-in-workloads.md.
 */
public enum EmbeddingModel {
  MINI_LM("all-MiniLM-L6-v2", "0x9e7373845a15baf9628f8b7047a6199630e0feb371f642a6bee67a3e3d3947ba"),
  E5_SMALL("e5-small-v2", "0x1a7274ef21b8005f067e959e5958d39ba89872b7f7d46e9d8bf7191a6c1f6a00");

  private final String title;
  private final String hash;

  EmbeddingModel(String title, String hash) {
    this.title = title;
    this.hash = hash;
  }

  public String title() {
    return title;
  }

  public Bytes32 hash() {
    return Bytes32.fromHex(hash);
  }
}
