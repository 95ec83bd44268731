package network.assay.testchain.bench.cheats.chain;

import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Secp256k1.PrivateKey;
import network.assay.contracts.protocol.Signature;

/** The benchmark's keys, derived from public names. */
public final class Keys {
  private static final Map<String, PrivateKey> DERIVED = new ConcurrentHashMap<>();

  public static final PrivateKey PROVIDER = of("provider");
  public static final PrivateKey DEVICE = of("device");
  public static final PrivateKey CONSUMER = of("consumer");
  public static final PrivateKey CHALLENGER = of("challenger");

  /** Sends the calls that anyone may send. */
  public static final PrivateKey RELAYER = of("relayer");

  private Keys() {}

  public static PrivateKey of(String name) {
    return DERIVED.computeIfAbsent(
        name, _ -> PrivateKey.of(Keccak.hashUtf8("cheats benchmark " + name).toArray()));
  }

  public static PrivateKey oracle(int index) {
    return of("oracle " + index);
  }

  /** An oracle's secret seed. */
  public static Bytes32 seed(SplittableRandom random) {
    byte[] bytes = new byte[Bytes32.SIZE];
    random.nextBytes(bytes);
    return Bytes32.of(bytes);
  }

  /** The committee of the first {@code size} oracles. */
  public static Committee committee(long epoch, int size) {
    return new Committee(
        epoch,
        IntStream.range(0, size).mapToObj(i -> oracle(i).address()).toList(),
        IntStream.range(0, size).mapToObj(i -> Keccak.hashUtf8("pin " + i)).toList());
  }

  /**
   * Signatures for the quorum that starts at seat {@code first}. Only {@code genuine} of its
   * members sign; the first of them signs in place of the others.
   */
  public static QuorumSignatures quorum(
      Committee committee, Bytes32 digest, int first, int genuine) {
    Map<Integer, Signature> signatures = new HashMap<>();
    for (int i = 0; i < committee.quorum(); i++) {
      signatures.put(first + i, oracle(i < genuine ? first + i : first).sign(digest));
    }
    return QuorumSignatures.pack(committee, signatures);
  }
}
