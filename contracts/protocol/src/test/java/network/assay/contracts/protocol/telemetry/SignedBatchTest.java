package network.assay.contracts.protocol.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import org.junit.jupiter.api.Test;

class SignedBatchTest {
  private static final Eip712Domain DOMAIN = Eip712Domain.assay(1, Address.ZERO);
  private static final Bytes32 HASH = Keccak.hashUtf8("any");
  private static final Secp256k1.PrivateKey KEY = Secp256k1.PrivateKey.of(HASH.toArray());
  private static final Proofs PROOFS = new Proofs(new byte[] {1}, List.of(HASH), new byte[] {2, 3});

  private static SignedBatch batch(byte[] payload, Proofs proofs) {
    return SignedBatch.sign(DOMAIN, KEY, HASH, 7, HASH, payload, proofs);
  }

  @Test
  void survivesEncodingAndIsBoundToItsNetwork() {
    SignedBatch batch = batch(new byte[] {'[', ']'}, PROOFS);
    SignedBatch read = SignedBatch.decode(batch.encode());

    assertThat(read).isEqualTo(batch);
    assertThat(read.proofs()).isEqualTo(PROOFS);
    assertThat(read.signedByDevice(DOMAIN)).isTrue();
    assertThat(read.signedByDevice(Eip712Domain.assay(2, Address.ZERO))).isFalse();
  }

  @Test
  void noByteCanChangeUnnoticed() {
    byte[] bytes = batch(new byte[] {'[', ']'}, PROOFS).encode();
    for (int i = 0; i < bytes.length; i++) {
      byte[] changed = bytes.clone();
      changed[i] ^= 1;
      assertThat(isValid(changed)).as("byte %d changed", i).isFalse();
      assertThat(isValid(Arrays.copyOf(bytes, i))).as("cut at %d", i).isFalse();
    }
  }

  @Test
  void theLargestBatchHasTheDeclaredSize() {
    Proofs largest = new Proofs(new byte[Proofs.BYTES_MAX - 10], List.of(), new byte[0]);

    assertThat(batch(new byte[Senml.BYTES_MAX], largest).encode()).hasSize(SignedBatch.BYTES_MAX);
    assertThatThrownBy(() -> batch(new byte[Senml.BYTES_MAX + 1], Proofs.NONE))
        .hasMessageContaining("TOO_LONG");
  }

  private static boolean isValid(byte[] bytes) {
    try {
      return SignedBatch.decode(bytes).signedByDevice(DOMAIN);
    } catch (ProtocolException refused) {
      return false;
    }
  }
}
