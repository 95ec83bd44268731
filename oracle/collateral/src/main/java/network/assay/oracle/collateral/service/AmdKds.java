package network.assay.oracle.collateral.service;

import java.net.URI;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import network.assay.oracle.collateral.CollateralException;
import network.assay.oracle.collateral.CollateralItem;
import network.assay.oracle.collateral.Inspector;
import network.assay.oracle.verify.attest.Collateral.Kind;

/**
 * A client for AMD's Key Distribution Service (publication 57230, "VCEK Certificate and KDS
 * Interface Specification"). Its rate limit is about one request per ten seconds; see {@link
 * Backoff}.
 */
public final class AmdKds {
  private final ServiceHttp http;
  private final ServiceEndpoints at;
  private final InstantSource clock;

  public AmdKds(ServiceHttp http, ServiceEndpoints at, InstantSource clock) {
    this.http = http;
    this.at = at;
    this.clock = clock;
  }

  /** The product lines that have their own certificate chain, spelled as in the service's URLs. */
  public enum Product {
    Milan,
    Genoa,
    Turin;

    String key() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The signing key's type: a chip's own (VCEK) or one issued to a cloud provider (VLEK). */
  public enum Signer {
    vcek,
    vlek
  }

  /**
   * The firmware patch levels for which a chip's certificate is requested.
   *
   * @param fmc the level of the first mutable code firmware; ignored except for Turin CPUs
   */
  public record Tcb(int bootLoader, int tee, int snp, int microcode, int fmc) {
    String query(Product product) {
      Map<String, Integer> parts = new TreeMap<>();
      parts.put("blSPL", bootLoader);
      parts.put("teeSPL", tee);
      parts.put("snpSPL", snp);
      parts.put("ucodeSPL", microcode);
      if (product == Product.Turin) {
        parts.put("fmcSPL", fmc);
      }
      StringBuilder query = new StringBuilder();
      parts.forEach((name, value) -> {
        if (value < 0 || value > 255) {
          throw new CollateralException("WRONG_TCB", name + "=" + value, "0 to 255");
        }
        query.append(query.isEmpty() ? "" : "&").append(name).append('=');
        query.append(value < 10 ? "0" : "").append(value);
      });
      return query.toString();
    }
  }

  /**
   * Fetches the VCEK certificate of a chip at a TCB version.
   *
   * @param chipId the 64-byte chip id, or its first 8 bytes for Turin
   */
  public CollateralItem chip(Product product, byte[] chipId, Tcb tcb) {
    int want = product == Product.Turin ? 8 : 64;
    if (chipId.length != want) {
      throw new CollateralException(
          "WRONG_CHIP_ID", chipId.length + " bytes", want + " bytes for " + product);
    }
    String path = product + "/" + HexFormat.of().formatHex(chipId) + "?" + tcb.query(product);
    URI uri = at.amd().resolve("/vcek/v1/" + path);
    return item(Kind.AMD_VCEK, HexFormat.of().formatHex(chipId), uri);
  }

  public CollateralItem chain(Signer signer, Product product) {
    URI uri = at.amd().resolve("/" + signer + "/v1/" + product + "/cert_chain");
    return item(Kind.AMD_CERT_CHAIN, product.key(), uri);
  }

  public CollateralItem crl(Signer signer, Product product) {
    URI uri = at.amd().resolve("/" + signer + "/v1/" + product + "/crl");
    return item(Kind.AMD_CRL, product.key(), uri);
  }

  /** Fetches the certificate chain and the revocation list of a CPU product line. */
  public List<CollateralItem> product(Signer signer, Product product) {
    return List.of(chain(signer, product), crl(signer, product));
  }

  private CollateralItem item(Kind kind, String key, URI uri) {
    return Inspector.inspect(http.get(uri).body(), uri.toString(), clock.instant())
        .require(kind, key);
  }
}
