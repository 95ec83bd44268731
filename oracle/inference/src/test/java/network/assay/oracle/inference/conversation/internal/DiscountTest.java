package network.assay.oracle.inference.conversation.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.verify.Finding;
import org.junit.jupiter.api.Test;

/** The proof of a cached count, against a device that lies about it. */
class DiscountTest {
  private static final TokenPrices PRICES = new TokenPrices(10_000_000, 40_000_000);
  private static final long CACHED_PRICE = 1_000_000;
  private static final Payload PAYLOAD = new Payload(Keccak.hashUtf8("salt"), new byte[0]);
  private static final InferenceSession SESSION =
      new InferenceSession(
          Address.ZERO,
          Address.ZERO,
          Address.ZERO,
          Bytes32.ZERO,
          PRICES.input(),
          PRICES.output(),
          BigInteger.TEN,
          0,
          0,
          0);
  private static final PrefixChain EARLIER = new PrefixChain(tokens(70), Keccak.hashUtf8("end"));
  private static final Transcript TRANSCRIPT =
      new Transcript(tokens(100), new int[] {7}, List.of(TopLogits.NONE), Sampler.VLLM_CPU);

  private static int[] tokens(int count) {
    return IntStream.range(0, count).toArray();
  }

  @Test
  void exactlyOneCountCanBeProvenForAnyTwoPrompts() {
    for (int earlier = 0; earlier <= 50; earlier++) {
      PrefixChain chain = new PrefixChain(tokens(earlier), Keccak.hashUtf8("end"));
      for (int length : new int[] {1, 16, 31, 32, 33, 64}) {
        for (int changed : new int[] {0, 15, 16, 32, 99}) {
          int[] prompt = IntStream.range(0, length).map(at -> at == changed ? -1 : at).toArray();
          assertThat(provable(chain, prompt))
              .containsExactly(Math.min(Math.min(earlier, length), changed) / 16 * 16);
        }
      }
    }
  }

  /** The device knows the whole chain, so it can open it at any block. */
  private static Set<Integer> provable(PrefixChain chain, int[] prompt) {
    // The answer continues as the earlier turn did, but only the prompt counts.
    int[] answered = tokens(prompt.length + 32);
    System.arraycopy(prompt, 0, answered, 0, prompt.length);
    PrefixChain.Hashed turn = new PrefixChain(answered, Bytes32.ZERO).hash(prompt.length);
    Set<Integer> counts = new HashSet<>();
    for (int opened = 0; opened <= 64; opened += 16) {
      PrefixChain.Proof proof = chain.prove(tokens(opened));
      IntStream.of(-16, 0, 1, 16, 17, 32, 48, 64, 80)
          .filter(count -> turn.proves(proof, chain.id(), count))
          .forEach(counts::add);
    }
    return counts;
  }

  @Test
  void theIdOfTheSameTextDiffersForEachRequest() {
    assertThat(PrefixChain.of(PAYLOAD, TRANSCRIPT).id())
        .isNotEqualTo(PrefixChain.of(new Payload(Bytes32.ZERO, new byte[0]), TRANSCRIPT).id());
  }

  private static byte[] output(int cached, Bytes32 id) {
    return new TurnOutput(plain(cached), id, EARLIER.prove(tokens(cached))).encode();
  }

  private static byte[] plain(int cached) {
    return new ChatOutput("a", ChatOutput.Finish.STOP).withCachedTokens(cached).encode();
  }

  private static Finding check(Bytes32 predecessor, byte[] output, int billedAsCached) {
    var turn = new ConversationTurn(CACHED_PRICE, predecessor, 1, BigInteger.ZERO);
    var request =
        new InferenceRequest(
            Bytes32.ZERO,
            Bytes32.ZERO,
            BigInteger.TEN,
            InferenceRules.FULL.flags(),
            0,
            Optional.of(turn));
    var response =
        new InferenceResponse(
            Bytes32.ZERO,
            Bytes32.ZERO,
            Bytes32.ZERO,
            Bytes32.ZERO,
            100,
            1,
            PRICES.amount(100, 1, billedAsCached, CACHED_PRICE),
            BigInteger.ZERO);
    return new SignedAnswer(SESSION, request, response, PAYLOAD, output, TRANSCRIPT.encode())
        .check((_, _) -> Finding.accepted("the model's"));
  }

  @Test
  void theTrueDiscountPassesAndEveryOverchargeFails() {
    Bytes32 id = PrefixChain.of(PAYLOAD, TRANSCRIPT).id();
    byte[] honest = new TurnOutput(plain(64), id, EARLIER.prove(TRANSCRIPT.prompt())).encode();
    assertThat(check(EARLIER.id(), honest, 64).holds()).isTrue();
    assertThat(check(Bytes32.ZERO, output(0, id), 0).holds()).isTrue();
    assertThat(ChatOutput.decode(honest).cachedTokens()).isEqualTo(64);

    assertThat(
            List.of(
                check(EARLIER.id(), honest, 48),
                check(EARLIER.id(), output(48, id), 48),
                check(EARLIER.id(), output(0, id), 0),
                check(EARLIER.id(), plain(64), 64),
                // A false id would let the device deny the next turn's discount.
                check(EARLIER.id(), output(64, EARLIER.id()), 64),
                check(Bytes32.ZERO, honest, 64)))
        .allSatisfy(finding ->
            assertThat(finding)
                .isInstanceOfSatisfying(
                    Finding.Rejected.class,
                    why -> assertThat(why.reason()).isEqualTo(SignedAnswer.WRONG_DISCOUNT)));
  }
}
