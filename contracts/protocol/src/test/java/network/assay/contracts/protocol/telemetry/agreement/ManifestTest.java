package network.assay.contracts.protocol.telemetry.agreement;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1.PrivateKey;
import network.assay.contracts.protocol.telemetry.Proofs;
import network.assay.contracts.protocol.telemetry.SignedBatch;
import org.junit.jupiter.api.Test;

class ManifestTest {
  private static final long HOUR = 7;
  private static final List<PrivateKey> KEYS =
      IntStream.range(0, 5).mapToObj(i -> PrivateKey.of(hash("key " + i).toArray())).toList();
  private static final PrivateKey DEVICE = KEYS.get(4);
  private static final Eip712Domain DOMAIN = Eip712Domain.assay(1, DEVICE.address());
  private static final Committee COMMITTEE =
      new Committee(
          1,
          KEYS.stream().limit(4).map(PrivateKey::address).toList(),
          Collections.nCopies(4, Bytes32.ZERO));

  private static Bytes32 hash(String text) {
    return Keccak.hashUtf8(text);
  }

  private static BatchId id(long slot, String version) {
    return new BatchId(DEVICE.address(), slot, hash(version));
  }

  private static BatchList list(int member, BatchId... ids) {
    return BatchList.sign(HOUR, List.of(ids), DOMAIN, KEYS.get(member)::sign);
  }

  private static Manifest manifest(List<BatchList> lists) {
    return new Manifest(HOUR, 1, 9, hash("block"), lists.stream().map(BatchList::hash).toList());
  }

  private static List<BatchId> count(BatchList... lists) {
    return manifest(List.of(lists)).count(COMMITTEE, List.of(lists));
  }

  @Test
  void aBatchCountsIfMoreThanFListsContainIt() {
    BatchId all = id(84, "a");
    BatchId two = id(85, "b");

    assertThat(count(list(0, two, all), list(1, all, id(86, "c")), list(3, all, two)))
        .containsExactly(all, two);
  }

  @Test
  void aManifestNeedsAQuorumOfDistinctMembersInOrder() {
    BatchList otherHour = BatchList.sign(HOUR + 1, List.of(), DOMAIN, KEYS.get(2)::sign);
    for (List<BatchList> lists :
        List.of(
            List.of(list(0), list(1)),
            List.of(list(0), list(1), list(1, id(84, "a"))),
            List.of(list(1), list(0), list(2)),
            List.of(list(4), list(0), list(1)),
            List.of(list(0), list(1), otherHour))) {
      assertThatThrownBy(() -> manifest(lists).count(COMMITTEE, lists))
          .hasMessageStartingWith("INVALID_HOUR_MANIFEST");
    }
  }

  @Test
  void aListCannotRepeatABatchOrHoldThreeForASlot() {
    assertThatThrownBy(() -> list(0, id(84, "a"), id(84, "a")))
        .hasMessageStartingWith("MALFORMED_BATCH_LIST");
    assertThatThrownBy(() -> list(0, id(84, "a"), id(84, "b"), id(84, "c")))
        .hasMessageStartingWith("MALFORMED_BATCH_LIST");
  }

  @Test
  void encodingsRoundTripAndTruncatedOnesAreRefused() {
    BatchList list = list(2, id(84, "a"));
    Manifest manifest = manifest(List.of(list));

    assertThat(BatchList.decode(list.encode(), DOMAIN).signer()).isEqualTo(KEYS.get(2).address());
    assertThat(Manifest.decode(manifest.encode())).isEqualTo(manifest);
    for (int length = 0; length < 60; length++) {
      byte[] shortList = Arrays.copyOf(list.encode(), length);
      byte[] shortManifest = Arrays.copyOf(manifest.encode(), length);
      assertThatThrownBy(() -> BatchList.decode(shortList, DOMAIN))
          .isInstanceOf(ProtocolException.class);
      assertThatThrownBy(() -> Manifest.decode(shortManifest))
          .isInstanceOf(ProtocolException.class);
    }
  }

  @Test
  void loadingChecksEveryInputAgainstItsHash() {
    SignedBatch batch = batch("[1]");
    BatchId id = new BatchId(DEVICE.address(), 84, batch.digest(DOMAIN));
    List<BatchList> lists = List.of(list(0, id), list(1, id), list(2));
    Manifest manifest = manifest(lists);
    Map<Bytes32, byte[]> stored = new HashMap<>();
    lists.forEach(list -> stored.put(list.hash(), list.encode()));
    stored.put(manifest.hash(), manifest.encode());
    stored.put(id.digest(), batch.encode());
    InputSource source =
        (_, valid) -> {
          Map<Bytes32, byte[]> found = new HashMap<>(stored);
          found.entrySet().removeIf(input -> !valid.test(input.getKey(), input.getValue()));
          return found;
        };

    HourInputs inputs = HourInputs.load(source, manifest.hash(), DOMAIN, _ -> COMMITTEE);
    List<SignedBatch> fetched = new ArrayList<>();
    inputs.forEachDevice(source, DOMAIN, (_, batches) -> fetched.addAll(batches));
    assertThat(fetched).extracting(SignedBatch::encode).containsExactly(batch.encode());

    stored.put(id.digest(), batch("[2]").encode());
    assertThatThrownBy(() -> inputs.forEachDevice(source, DOMAIN, (_, _) -> {}))
        .hasMessageStartingWith("INPUT_UNAVAILABLE: expected the batch " + id.digest());
  }

  @Test
  void aLargeHourIsFetchedInPartsThatKeepEachDeviceTogether() {
    Map<Bytes32, byte[]> stored = new HashMap<>();
    List<BatchId> ids = new ArrayList<>();
    for (PrivateKey key : KEYS) {
      for (long slot = 0; slot < 50; slot++) {
        SignedBatch batch =
            SignedBatch.sign(
                DOMAIN, key, hash("class"), slot, hash("b"), "[]".getBytes(UTF_8), Proofs.NONE);
        stored.put(batch.digest(DOMAIN), batch.encode());
        ids.add(new BatchId(key.address(), slot, batch.digest(DOMAIN)));
      }
    }
    List<Integer> fetched = new ArrayList<>();
    InputSource source =
        (hashes, _) -> {
          fetched.add(hashes.size());
          return stored;
        };
    List<Integer> passed = new ArrayList<>();

    new HourInputs(manifest(List.of()), ids)
        .forEachDevice(source, DOMAIN, (_, batches) -> passed.add(batches.size()));

    assertThat(fetched).containsExactly(150, 100);
    assertThat(passed).containsExactly(50, 50, 50, 50, 50);
  }

  private static SignedBatch batch(String payload) {
    byte[] bytes = payload.getBytes(UTF_8);
    return SignedBatch.sign(DOMAIN, DEVICE, hash("class"), 84, hash("b"), bytes, Proofs.NONE);
  }
}
