package network.assay.oracle.report.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1.PrivateKey;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.agreement.BatchId;
import network.assay.contracts.protocol.telemetry.agreement.Manifest;
import org.junit.jupiter.api.Test;

/** Oracles that start with a backlog of closed hours. The test is their chain and network. */
class StalledHourTest implements Reporter, Peers {
  private static final long FIRST = 1_000;
  private static final long LAST = FIRST + 9;
  private static final Eip712Domain DOMAIN = Eip712Domain.assay(1, Address.ZERO);
  private static final Committee OLD = committee(1, 0, 1, 2, 3);
  private static final Committee NEW = committee(2, 0, 1, 4, 5);

  private final Map<Address, Agreement> running = new HashMap<>();
  private final Map<Address, QuorumSigner> signers = new HashMap<>();
  private final Map<Address, List<HourStatus>> forged = new HashMap<>();
  private final Map<Bytes32, byte[]> inputs = new HashMap<>();
  private final List<Bytes32> requested = new ArrayList<>();
  private final List<Long> reported = new ArrayList<>();
  private LongFunction<Committee> committeeAt = _ -> OLD;
  private LongPredicate scorable = _ -> true;
  private Set<Address> stricter = Set.of();
  private Address stepping = Address.ZERO;
  private Latest latest = new Latest(FIRST - 1, Bytes32.ZERO);
  private long nowS = Schedule.DEFAULT.hourDeadlineS(LAST);

  @Test
  void hoursOfACommitteeWithoutAQuorumStallTogether() {
    committeeAt = hour -> hour < LAST - 1 ? OLD : NEW;
    start(0, 1, 4, 5);

    runMinutes(30);

    assertThat(reported).containsExactly(LAST - 1, LAST);
  }

  @Test
  void anHourThatCannotBeScoredCostsNoOtherHour() {
    scorable = hour -> hour != FIRST;
    start(0, 1, 2);

    runMinutes(18);
    assertThat(reported).isEmpty();

    runMinutes(30);
    assertThat(reported).isEqualTo(hoursFrom(FIRST + 1));
  }

  @Test
  void anHourWhoseScoringThrowsCostsNoOtherHour() {
    scorable =
        hour -> {
          if (hour == FIRST) {
            throw new ArithmeticException("overflow");
          }
          return true;
        };
    start(0, 1, 2, 3);

    assertThat(runMinutes(48)).as("rounds that reported the failure").isPositive();
    assertThat(reported).isEqualTo(hoursFrom(FIRST + 1));
  }

  @Test
  void oneOracleWithAnotherPolicyDelaysNothing() {
    stricter = Set.of(key(0).address());
    start(0, 1, 2, 3);
    runMinutes(3);
    assertThat(reported).startsWith(FIRST);
  }

  @Test
  void evenlySplitPoliciesReportEveryHourWithoutQuotes() {
    stricter = Set.of(key(0).address(), key(1).address());
    start(0, 1, 2, 3);
    runMinutes(8);
    assertThat(reported).isEmpty();
    runMinutes(120);
    assertThat(reported).isEqualTo(hoursFrom(FIRST));
  }

  @Test
  void noHourIsLostWhenAQuorumReturns() {
    start(0, 1);
    runMinutes(25);

    start(2);
    runMinutes(30);

    assertThat(reported).isEqualTo(hoursFrom(FIRST));
  }

  @Test
  void aManifestWithMoreListsThanMembersIsNotResolved() {
    List<Bytes32> lists = IntStream.range(0, 5).mapToObj(i -> Keccak.hashUtf8("" + i)).toList();
    Manifest manifest = new Manifest(FIRST, OLD.epoch(), FIRST, Bytes32.ZERO, lists);
    keep(manifest.hash(), manifest.encode());
    forged.put(key(3).address(), List.of(new HourStatus(FIRST, Bytes32.ZERO, manifest.hash())));
    start(0, 1, 2);

    runMinutes(3);

    assertThat(requested).contains(manifest.hash()).doesNotContainAnyElementsOf(lists);
    assertThat(reported).startsWith(FIRST);
  }

  private static PrivateKey key(int oracle) {
    return PrivateKey.of(Keccak.hashUtf8("oracle " + oracle).toArray());
  }

  private static Committee committee(long epoch, int... oracles) {
    List<Address> keys = IntStream.of(oracles).mapToObj(i -> key(i).address()).toList();
    return new Committee(epoch, keys, Collections.nCopies(keys.size(), Bytes32.ZERO));
  }

  private static List<Long> hoursFrom(long first) {
    return LongStream.rangeClosed(first, LAST).boxed().toList();
  }

  private void start(int... oracles) {
    for (int oracle : oracles) {
      PrivateKey key = key(oracle);
      QuorumSigner signer = new QuorumSigner(key.address(), key::sign, this, _ -> false);
      signers.put(key.address(), signer);
      running.put(
          key.address(),
          new Agreement(new Agreement.Parts(DOMAIN, Schedule.DEFAULT, signer, this, this)));
    }
  }

  /** Returns the number of rounds in which scoring threw. */
  private int runMinutes(int minutes) {
    int failures = 0;
    for (long endS = nowS + 60L * minutes; nowS < endS; nowS += 30) {
      for (var oracle : running.entrySet()) {
        stepping = oracle.getKey();
        try {
          oracle.getValue().step(nowS);
        } catch (ArithmeticException _) {
          failures++;
        }
      }
    }
    return failures;
  }

  private static <A, B> Map<Address, B> each(Map<Address, A> all, Function<A, Optional<B>> ask) {
    Map<Address, B> results = new HashMap<>();
    all.forEach((peer, value) -> ask.apply(value).ifPresent(result -> results.put(peer, result)));
    return results;
  }

  @Override
  public Map<Address, List<HourStatus>> hours() {
    Map<Address, List<HourStatus>> all = each(running, peer -> Optional.of(peer.statuses()));
    all.putAll(forged);
    return all;
  }

  @Override
  public Map<Address, Map<Bytes32, byte[]>> inputs(Map<Address, List<Bytes32>> wanted) {
    wanted.values().forEach(requested::addAll);
    return each(wanted, _ -> Optional.of(inputs));
  }

  @Override
  public Map<Address, Signature> signatures(List<Address> peers, Bytes32 digest) {
    return each(signers, signer -> signer.signatureOf(digest));
  }

  @Override
  public Latest latest() {
    return latest;
  }

  @Override
  public Anchor anchor(long hour) {
    return new Anchor(committeeAt.apply(hour), hour, Bytes32.ZERO);
  }

  @Override
  public Collection<Long> hoursWithBatches(long first, long last) {
    return hoursFrom(FIRST);
  }

  @Override
  public List<BatchId> accepted(long hour) {
    return List.of(new BatchId(Address.ZERO, Schedule.DEFAULT.firstSlot(hour), Bytes32.ZERO));
  }

  @Override
  public void keep(Bytes32 hash, byte[] input) {
    inputs.put(hash, input);
  }

  @Override
  public Optional<Draft> score(Manifest manifest, List<BatchId> counted, Latest previous) {
    return draft(manifest, previous, stricter.contains(stepping) ? 1 : 2);
  }

  @Override
  public Optional<Draft> scoreUnattested(
      Manifest manifest, List<BatchId> counted, Latest previous) {
    return draft(manifest, previous, 0);
  }

  private Optional<Draft> draft(Manifest manifest, Latest previous, int attestedDevices) {
    Bytes32 digest =
        Keccak.hash(manifest.encode(), previous.hash().toArray(), new byte[attestedDevices]);
    return scorable.test(manifest.hour())
        ? Optional.of(new Draft(digest, _ -> post(previous, new Latest(manifest.hour(), digest))))
        : Optional.empty();
  }

  private void post(Latest previous, Latest report) {
    if (previous.equals(latest)) {
      latest = report;
      reported.add(report.hour());
    }
  }
}
