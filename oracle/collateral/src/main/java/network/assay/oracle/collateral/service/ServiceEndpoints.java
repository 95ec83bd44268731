package network.assay.oracle.collateral.service;

import java.net.URI;

/**
 * The URLs of the vendors' services. Each may be replaced by a compatible caching service.
 *
 * @param intel Intel's Provisioning Certification Service, without {@code /sgx/certification/v4}
 * @param intelRootCrl the revocation list of Intel's root CA, in DER
 * @param amd AMD's Key Distribution Service, without {@code /vcek/v1}
 * @param nvidiaRim NVIDIA's reference manifest service, without {@code /v1/rim}
 */
public record ServiceEndpoints(
    URI intel, URI intelRootCrl, URI amd, URI nvidiaRim, URI nvidiaOcsp) {

  public static ServiceEndpoints vendors() {
    return new ServiceEndpoints(
        URI.create("https://api.trustedservices.intel.com"),
        URI.create("https://certificates.trustedservices.intel.com/IntelSGXRootCA.der"),
        URI.create("https://kdsintf.amd.com"),
        URI.create("https://rim.attestation.nvidia.com"),
        URI.create("https://ocsp.ndis.nvidia.com"));
  }

  public ServiceEndpoints {
    for (URI uri : new URI[] {intel, intelRootCrl, amd, nvidiaRim, nvidiaOcsp}) {
      String scheme = String.valueOf(uri.getScheme());
      if (!(scheme.equals("https") || scheme.equals("http"))
          || uri.getHost() == null
          || uri.getUserInfo() != null) {
        throw new IllegalArgumentException(
            "A service's URL must use http or https and contain no password.");
      }
    }
  }
}
