package network.assay.oracle.inference.conversation.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.CacheTerms;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.oracle.inference.routing.RequestShape;
import network.assay.oracle.inference.routing.Router;
import network.assay.oracle.inference.workload.RequestRefused;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class ConversationsTest {
  private static final CacheTerms TERMS = new CacheTerms(10, 300);
  private static final TokenPrices PRICES = new TokenPrices(100, 100);
  private static final Bytes32 SESSION = Keccak.hashUtf8("session");
  private static final Conversations.Holder HOME = holder("home");

  private final AtomicLong nowMs = new AtomicLong();
  private Conversations conversations = new Conversations(nowMs::get);

  private static Conversations.Holder holder(String model) {
    return new Conversations.Holder(
        Address.ZERO, Bytes32.ZERO, new Router.Target(Address.ZERO, Keccak.hashUtf8(model)));
  }

  private static JsonNode request(String topic, int turns) {
    ObjectNode request = JsonMapper.shared().createObjectNode();
    for (int turn = 0; turn < 2 * turns - 1; turn++) {
      request
          .withArrayProperty("messages")
          .addObject()
          .put("role", turn % 2 == 0 ? "user" : "assistant")
          .put("content", (topic + turn).repeat(500));
    }
    return request;
  }

  private Conversations.Turn begin(String topic, int turns) {
    return conversations.begin(HOME, SESSION, new PromptPieces(request(topic, turns)), TERMS);
  }

  private ConversationTurn play(String topic, int turns) {
    Conversations.Turn turn = begin(topic, turns);
    turn.answered(
        new TurnOutput("{}".getBytes(UTF_8), Keccak.hashUtf8(topic + turns), PrefixChain.Proof.NONE)
            .encode(),
        BigInteger.TEN);
    return turn.signed();
  }

  @Test
  void aTurnContinuesOnlyAResponseOfItsOwnScope() {
    var scoped = new Conversations.Holder(HOME.consumer(), Keccak.hashUtf8("scope"), HOME.target());
    play("a", 1);

    Conversations.Turn other =
        conversations.begin(scoped, SESSION, new PromptPieces(request("a", 2)), TERMS);
    assertThat(other.signed().predecessor()).isEqualTo(Bytes32.ZERO);
    Bytes32 id = Keccak.hashUtf8("scoped");
    other.answered(
        new TurnOutput("{}".getBytes(UTF_8), id, PrefixChain.Proof.NONE).encode(), BigInteger.TEN);

    assertThat(play("a", 3).predecessor()).isEqualTo(Keccak.hashUtf8("a1"));
    assertThat(
            conversations
                .begin(scoped, SESSION, new PromptPieces(request("a", 4)), TERMS)
                .signed()
                .predecessor())
        .isEqualTo(id);
  }

  @Test
  void eachOfTwoInterleavedConversationsContinuesItsOwnRun() {
    ConversationTurn first = play("a", 1);
    play("b", 1);
    play("a", 2);
    play("b", 2);

    assertThat(first.predecessor()).isEqualTo(Bytes32.ZERO);
    assertThat(play("a", 3))
        .isEqualTo(
            new ConversationTurn(10, Keccak.hashUtf8("a2"), first.run(), BigInteger.valueOf(20)));
  }

  private static PromptPieces aboutImage(String image, int turns) {
    JsonNode request = request("same", turns);
    ((ObjectNode) request.at("/messages/0")).putObject("image_url").put("url", image.repeat(500));
    return new PromptPieces(request);
  }

  @Test
  void aResponseAboutAnotherImageIsNoPredecessor() {
    Bytes32 first = Keccak.hashUtf8("first");
    conversations
        .begin(HOME, SESSION, aboutImage("cat", 1), TERMS)
        .answered(
            new TurnOutput("{}".getBytes(UTF_8), first, PrefixChain.Proof.NONE).encode(),
            BigInteger.TEN);

    assertThat(
            conversations.begin(HOME, SESSION, aboutImage("dog", 1), TERMS).signed().predecessor())
        .isEqualTo(Bytes32.ZERO);
    assertThat(
            conversations.begin(HOME, SESSION, aboutImage("cat", 2), TERMS).signed().predecessor())
        .isEqualTo(first);
  }

  @Test
  void aBranchKeepsTheDiscountAndStartsARunOfItsOwn() {
    ConversationTurn first = play("a", 1);
    assertThat(begin("a", 2).signed().run()).isEqualTo(first.run());

    ConversationTurn branch = begin("a", 2).signed();
    assertThat(branch.predecessor()).isEqualTo(Keccak.hashUtf8("a1"));
    assertThat(branch.run()).isNotEqualTo(first.run());
    assertThat(branch.runSpent()).isZero();
  }

  @Test
  void aRunEndsAfter32Turns() {
    assertThat(
            IntStream.rangeClosed(1, 40)
                .mapToObj(turns -> play("a", turns))
                .collect(Collectors.groupingBy(ConversationTurn::run, Collectors.counting()))
                .values())
        .containsExactlyInAnyOrder(32L, 8L);
  }

  @Test
  void neitherAnExpiredResponseNorAForgottenOneIsNamed() {
    play("a", 1);
    nowMs.addAndGet(300_000);
    assertThat(play("a", 2).predecessor()).isEqualTo(Bytes32.ZERO);

    begin("a", 3).refused(new RequestRefused(409, Conversations.NOT_CACHED, "", ""));
    assertThat(begin("a", 3).signed().predecessor()).isEqualTo(Bytes32.ZERO);
  }

  @ParameterizedTest
  @CsvSource({"100, true", "30, true", "10, false"})
  void aConversationMovesOnlyToAMuchCheaperDevice(long otherPrice, boolean stays)
      throws InterruptedException {
    play("a", 19);
    JsonNode next = request("a", 20);
    RequestShape shape = RequestShape.of(next, next.toString().length());
    Conversations.Holder other = holder("other");
    Router router = new Router(new Router.Limits(1, 1, Router.PRICE_SPREAD), nowMs::get);
    router.keep(shape, HOME.target());
    List<Router.Option> options =
        List.of(
            new Router.Option(
                other.target(),
                1,
                0,
                conversations.cost(
                    other,
                    shape,
                    new PromptPieces(next),
                    new TokenPrices(otherPrice, otherPrice),
                    new CacheTerms(otherPrice / 10, 300))),
            new Router.Option(
                HOME.target(),
                1,
                0,
                conversations.cost(HOME, shape, new PromptPieces(next), PRICES, TERMS)));

    try (Router.Slot slot = router.acquire("client", shape, () -> options, Duration.ZERO)) {
      assertThat(slot.target()).isEqualTo(stays ? HOME.target() : other.target());
    }
  }

  @Test
  void manyConversationsKeepTheirDiscountForItsLifetimeAndInANewSession() {
    IntStream.range(0, 640).forEach(agent -> play(agent + "x", 1));
    nowMs.addAndGet(299_000);
    for (int agent = 0; agent < 640; agent++) {
      var prompt = new PromptPieces(request(agent + "x", 2));
      assertThat(conversations.begin(HOME, Bytes32.ZERO, prompt, TERMS).signed().predecessor())
          .isEqualTo(Keccak.hashUtf8(agent + "x1"));
    }
  }

  @Test
  void aRefusalForgetsOneConversationWhoseRetryNamesNoOther() {
    String shared = "s".repeat(200);
    play(shared + "a", 1);
    play(shared + "b", 1);
    begin(shared + "a", 2).refused(new RequestRefused(409, Conversations.NOT_CACHED, "", ""));

    assertThat(play(shared + "b", 2).predecessor()).isEqualTo(Keccak.hashUtf8(shared + "b1"));
    assertThat(play(shared + "a", 2).predecessor()).isEqualTo(Bytes32.ZERO);
    assertThat(play(shared + "a", 3).predecessor()).isEqualTo(Keccak.hashUtf8(shared + "a2"));
  }

  @Test
  void whenMemoryIsFullTheLargestHolderLosesItsOldestResponse() {
    conversations = new Conversations(nowMs::get, 10_000);
    var prompt = new PromptPieces(request("a", 1));
    byte[] output = new TurnOutput("{}".getBytes(UTF_8), SESSION, PrefixChain.Proof.NONE).encode();
    conversations.begin(holder("small"), SESSION, prompt, TERMS).answered(output, BigInteger.TEN);
    IntStream.range(0, 100).forEach(agent -> play(agent + "x", 1));

    assertThat(begin("0x", 2).signed().predecessor()).isEqualTo(Bytes32.ZERO);
    assertThat(begin("99x", 2).signed().predecessor()).isEqualTo(Keccak.hashUtf8("99x1"));
    assertThat(conversations.begin(holder("small"), SESSION, prompt, TERMS).signed().predecessor())
        .isEqualTo(SESSION);
  }
}
