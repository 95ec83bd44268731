package network.assay.contracts.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuditSamplingTest {
  private static final long PRICE = 1_000;
  private static final long FILLED = 100 * PRICE;

  private static Bytes32 seed(int oracle) {
    return Keccak.hashUtf8("seed " + oracle);
  }

  private static AuditSampling sampling(int f, long reserve, boolean attested) {
    List<Bytes32> hashes =
        IntStream.range(0, 2 * f + 1).mapToObj(i -> AuditSampling.seedHash(seed(i))).toList();
    return new AuditSampling(hashes, BigInteger.valueOf(reserve), attested);
  }

  private static InferenceRequest request(int flags) {
    return new InferenceRequest(Bytes32.ZERO, Bytes32.ZERO, BigInteger.ONE, flags, 0);
  }

  private static InferenceResponse response(int number) {
    return response(number, 0);
  }

  private static InferenceResponse response(int number, long auditFee) {
    return new InferenceResponse(
        Keccak.hashUtf8("request " + number),
        Bytes32.ZERO,
        Bytes32.ZERO,
        Bytes32.ZERO,
        1,
        1,
        BigInteger.valueOf(PRICE),
        BigInteger.valueOf(auditFee));
  }

  private static long audits(AuditSampling sampling, int flags, int number) {
    return IntStream.range(0, sampling.seedHashes().size())
        .filter(oracle -> sampling.audits(seed(oracle), request(flags), response(number)))
        .count();
  }

  private static long auditsOf(int responses, AuditSampling sampling, int flags) {
    return IntStream.range(0, responses).mapToLong(number -> audits(sampling, flags, number)).sum();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4, 10})
  void theCommitteeReRunsThreePercentWhateverItsSize(int f) {
    assertThat(auditsOf(10_000, sampling(f, FILLED, false), 0)).isBetween(250L, 350L);
  }

  /** The forfeit is the contract's: 100 prices, at most the reserve, at least 1.5 prices. */
  @ParameterizedTest
  @ValueSource(ints = {1, 4, 10})
  void cheatingLosesOneAndAHalfPricesAtEveryReserveWithFColludingOracles(int f) {
    for (long reserve = 0; reserve <= 2 * FILLED; reserve += 125) {
      double rate = sampling(f, reserve, false).ratePpm(BigInteger.valueOf(PRICE)) / 1e6;
      double caught = 1 - Math.pow(1 - rate, f + 1);
      double forfeit = Math.max(1.5 * PRICE, (double) Math.min(FILLED, reserve));
      assertThat(caught * forfeit).as("reserve %d", reserve).isGreaterThanOrEqualTo(1.5 * PRICE);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4, 10})
  void cheatingWithAnExtractedEnclaveKeyLosesAsMuch(int f) {
    BigInteger price = BigInteger.valueOf(PRICE);
    for (long reserve = 0; reserve <= 20 * FILLED; reserve += 125) {
      long ratePpm = sampling(f, reserve, true).ratePpm(price);
      double caught = 1 - Math.pow(1 - ratePpm / 1e6, f + 1);
      double forfeit = Math.max(1.5 * PRICE, (double) Math.min(10 * FILLED, reserve));
      assertThat(caught * forfeit).as("reserve %d", reserve).isGreaterThanOrEqualTo(1.5 * PRICE);
      assertThat(ratePpm).isLessThanOrEqualTo(sampling(f, reserve, false).ratePpm(price));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4, 10})
  void aRequestedAuditAlwaysReachesAnHonestOracle(int f) {
    AuditSampling sampling = sampling(f, FILLED, false);
    for (int number = 0; number < 300; number++) {
      assertThat(audits(sampling, InferenceRequest.AUDIT, number)).isGreaterThan(f);
    }
  }

  @Test
  void attestationReplacesMostReRunsAndSealedResponsesAreNeverOpened() {
    assertThat(auditsOf(10_000, sampling(1, 10 * FILLED, true), 0)).isBetween(15L, 50L);
    assertThat(
            auditsOf(1_000, sampling(1, 0, true), InferenceRequest.SEALED | InferenceRequest.AUDIT))
        .isZero();
  }

  @Test
  void anOracleOutsideTheCertificateSelectsNothing() {
    assertThat(sampling(1, 0, false).audits(seed(3), request(InferenceRequest.AUDIT), response(0)))
        .isFalse();
  }

  @Test
  void roundingUpAloneCostsACheatItsForfeitsOnAverage() {
    AuditSampling everything = sampling(1, 0, false);
    long raised =
        IntStream.range(0, 20_000)
            .filter(number ->
                everything.roundsUp(
                    seed(0), request(0), response(number), BigInteger.valueOf(10 * PRICE)))
            .count();
    // Refund and penalty are 1.5 prices, which is 15 % of the minimum.
    assertThat(raised).isBetween(2_850L, 3_150L);
  }

  /** The oracles of the contracts' search for profit read the same file. */
  @Test
  void theVectorsHaveTheseDecisions() throws IOException {
    Map<String, List<String>> byDecision =
        IntStream.range(0, 20_000)
            .mapToObj(AuditSamplingTest::decision)
            .collect(
                Collectors.groupingBy(
                    line -> line.substring(line.length() - 128),
                    TreeMap::new,
                    Collectors.toList()));
    List<String> lines =
        byDecision.values().stream().flatMap(same -> same.stream().limit(20)).toList();
    Path file = Path.of("../vectors/oracle-rules.txt");
    if (Boolean.getBoolean("vectors.write")) {
      Files.write(file, lines);
    }
    assertThat(Files.readAllLines(file)).hasSize(120).isEqualTo(lines);
  }

  private static String decision(int number) {
    var random = new Random(Keccak.hashUtf8("case " + number).hex().hashCode());
    int position = random.nextInt(3);
    int flags = random.nextInt(2);
    var minimum = BigInteger.valueOf(random.nextLong(1, 2L << random.nextInt(19)));
    AuditSampling rules = sampling(1, random.nextLong(1L << random.nextInt(10, 20)), false);
    Bytes32 seed = seed(position);
    boolean sampled = rules.samples(seed, request(flags), response(number));
    boolean audited = rules.audits(seed, request(flags), response(number));
    boolean raised =
        audited
            && rules.roundsUp(seed, request(flags), response(number, 2 * PRICE * flags), minimum);
    boolean small =
        audited
            && !raised
            && rules.penalty(BigInteger.valueOf(PRICE), sampled).compareTo(minimum) < 0;
    int kind =
        raised
            ? AuditFailure.ROUNDED_UP
            : sampled ? AuditFailure.SAMPLED : audited ? AuditFailure.REQUESTED : 0;
    return "%s%064x%s%s%064x%064x%064x%064x%064x%064x"
        .formatted(
            seed.hex(),
            position,
            rules.certificateHash().hex().substring(2),
            response(number).request().hex().substring(2),
            PRICE,
            flags,
            rules.reserve(),
            minimum,
            kind,
            small ? 1 : 0);
  }

  /** The turns of one conversation that a seed selects, at a price of 1,000 each. */
  private static List<Integer> sampledTurns(AuditSampling sampling, int run, int turns) {
    return IntStream.range(0, turns)
        .filter(turn -> {
          var terms = new ConversationTurn(0, Bytes32.ZERO, run, BigInteger.valueOf(turn * PRICE));
          var request =
              new InferenceRequest(
                  Bytes32.ZERO, Bytes32.ZERO, BigInteger.ONE, 0, 0, Optional.of(terms));
          return sampling.samples(seed(0), request, response(run * turns + turn));
        })
        .boxed()
        .toList();
  }

  @Test
  void aRunIsSampledWholeAndAtTheUsualRate() {
    AuditSampling sampling = sampling(1, 8 * FILLED, false);
    List<Integer> counts =
        IntStream.range(0, 4_000).mapToObj(run -> sampledTurns(sampling, run, 4).size()).toList();

    assertThat(counts).containsOnly(0, 4);
    assertThat(Collections.frequency(counts, 4)).isBetween(25, 55);
  }

  @Test
  void aConversationIsSplitSoThatTheCoverNeverCapsTheForfeitOfARun() {
    AuditSampling sampling = sampling(1, 4 * FILLED, false);

    assertThat(
            IntStream.range(0, 3_000)
                .mapToObj(run -> sampledTurns(sampling, run, 4))
                .filter(turns -> turns.size() < 4)
                .distinct())
        .containsExactlyInAnyOrder(List.of(), List.of(0, 1), List.of(2, 3));
  }
}
