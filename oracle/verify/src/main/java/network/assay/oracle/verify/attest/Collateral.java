package network.assay.oracle.verify.attest;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A source of the data that hardware vendors publish, as unmodified bytes. Verifiers trust an item
 * only after checking its signature. Implementations keep it in memory and never block.
 */
public interface Collateral {

  /** The most items of one kind and key that a verifier tries. Further ones are ignored. */
  int CANDIDATES_MAX = 16;

  /** The type of an item. Each constant documents its format and its lookup key. */
  enum Kind {
    /** Intel's SGX TCB info in JSON. Its lookup key is the FMSPC, as 12 lower-case hex digits. */
    INTEL_TCB_INFO_SGX,
    /** Intel's TDX TCB info in JSON. Its lookup key is the FMSPC, as 12 lower-case hex digits. */
    INTEL_TCB_INFO_TDX,
    /** Intel's enclave identity in JSON. Its lookup key is "QE", "TD_QE" or "QVE". */
    INTEL_QE_IDENTITY,
    /** Revoked PCK certificates, in DER or PEM. The lookup key is "platform" or "processor". */
    INTEL_PCK_CRL,
    /** The revocation list of Intel's root CA, in DER or PEM. Its lookup key is "root". */
    INTEL_ROOT_CRL,
    /** Intel's TCB signing chain, leaf first, in PEM or DER. Its lookup key is "tcb-signing". */
    INTEL_TCB_SIGNING_CHAIN,
    /**
     * The PCK certificate and its issuer in PEM or DER, for a quote that does not embed them. The
     * lookup key is "pck".
     */
    INTEL_PCK_CHAIN,
    /**
     * AMD's intermediate (ASK or ASVK) and root (ARK) certificates, in PEM or DER. The lookup key
     * is the CPU generation: "milan", "genoa" or "turin".
     */
    AMD_CERT_CHAIN,
    /**
     * The certificate of an AMD chip's signing key (VCEK), in PEM or DER. Its lookup key is the
     * chip id in lower-case hex, or "vcek".
     */
    AMD_VCEK,
    /** A cloud provider's AMD signing certificate, in PEM or DER. Its lookup key is "vlek". */
    AMD_VLEK,
    /** AMD's revocation list, in DER. Its lookup key is the CPU generation, such as "milan". */
    AMD_CRL,
    /** NVIDIA's reference integrity manifest (RIM), in XML. Its lookup key is the RIM's id. */
    NVIDIA_RIM,
    /** An OCSP response in DER. Its lookup key is the certificate's serial in lower-case hex. */
    NVIDIA_OCSP,
    /** The certificate of a TPM's attestation key, with its issuers. The lookup key is "ak". */
    TPM_AK_CHAIN,
    /** A TPM issuer's revocation list, in DER. Its lookup key is the issuer's common name. */
    TPM_CRL
  }

  /**
   * One item of collateral, with the certificates that were delivered with it.
   *
   * @param sha256 the hash of {@code raw} in lower-case hex
   * @param issuerChain the issuer's certificates in PEM or DER, as delivered; may be empty. Intel's
   *     certification service (PCS) sends them in an HTTP header.
   */
  record Item(Kind kind, String key, byte[] raw, String sha256, List<byte[]> issuerChain) {

    /** The size limit of an item. Even a large revocation list is smaller than 1 MB. */
    public static final int RAW_BYTES_MAX = 2 << 20;

    public Item {
      if (raw.length == 0 || raw.length > RAW_BYTES_MAX) {
        throw new AttestException(
            "COLLATERAL_SIZE", raw.length + " bytes", "1 to " + RAW_BYTES_MAX + " bytes");
      }
      issuerChain = List.copyOf(issuerChain);
    }

    public static Item of(Kind kind, String key, byte[] raw, List<byte[]> issuerChain) {
      return new Item(kind, key, raw, Hashes.sha256Hex(raw), issuerChain);
    }

    public static Item of(Kind kind, String key, byte[] raw) {
      return of(kind, key, raw, List.of());
    }
  }

  /** Returns all items of this kind and key, in order of preference. */
  List<Item> find(Kind kind, String key);

  static Collateral none() {
    return (kind, key) -> List.of();
  }

  /** Returns a source of these items, preferring earlier ones. */
  static Collateral of(List<Item> items) {
    Map<String, List<Item>> byKey = new LinkedHashMap<>();
    for (Item item : items) {
      byKey.computeIfAbsent(item.kind() + "/" + item.key(), k -> new ArrayList<>()).add(item);
    }
    byKey.replaceAll((key, found) -> List.copyOf(found));
    return (kind, key) -> byKey.getOrDefault(kind + "/" + key, List.of());
  }
}
