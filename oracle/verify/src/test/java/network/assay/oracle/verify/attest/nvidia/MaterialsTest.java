package network.assay.oracle.verify.attest.nvidia;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import network.assay.contracts.protocol.cache.LruCache;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.x509.Cert;
import org.junit.jupiter.api.Test;

class MaterialsTest {
  @Test
  void attachedResponsesDoNotHideThoseOfTheCollateral() {
    Cert cert =
        Materials.of(List.of(), Collateral.none(), TrustAnchors.production(), new LruCache<>(1))
            .deviceRoots()
            .getFirst();
    String serial = Materials.serial(cert.serial());
    byte[] revoked = {2};
    List<Collateral.Item> attached =
        Collections.nCopies(Collateral.CANDIDATES_MAX, response(serial, new byte[] {1}));
    Collateral stored = Collateral.of(List.of(response(serial, revoked)));

    Materials materials =
        new Materials(List.of(), List.of(), attached, stored, List.of(), List.of());

    assertThat(materials.answers(cert).getLast()).isEqualTo(revoked);
  }

  private static Collateral.Item response(String serial, byte[] raw) {
    return Collateral.Item.of(Collateral.Kind.NVIDIA_OCSP, serial, raw);
  }
}
