package network.assay.testchain.acceptance.consumers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import network.assay.agent.app.inference.HonestAgent;
import network.assay.agent.engines.Engines;
import network.assay.agent.engines.chat.ChatEngine;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.oracle.audit.chat.CheckpointAuditor;
import network.assay.oracle.inference.conversation.internal.TurnOutput;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.models.chat.Vocabulary;
import network.assay.oracle.models.checkpoint.RenderingCodec;
import network.assay.oracle.models.vllm.EnginePrompt;
import network.assay.oracle.node.inference.audit.HonestOracle;
import network.assay.oracle.verify.Finding;
import tools.jackson.databind.json.JsonMapper;

/**
 * An honest agent and an honest oracle of one checkpoint. Each request must be refused unsigned, or
 * pass its audit. Time is the renderer's CPU time, so a busy machine changes little.
 */
final class Target implements AutoCloseable {
  static final String SIGNED = "SIGNED";

  /** The limits' estimates for an answer of {@link Moves#SHORT_ANSWER} tokens add up to 27 s. */
  private static final Duration AGENT_CPU_MAX = Duration.ofSeconds(45);

  /** The protocol assumes that an oracle's work is a small multiple of the agent's. */
  private static final int AUDIT_FACTOR = 3;

  private static final Duration AUDIT_ALLOWANCE = Duration.ofSeconds(5);

  private final StandInVllm vllm;
  private final RenderingCodec codec;
  private final HonestAgent agent;
  private final HonestOracle oracle;
  private final Supplier<Duration> rendererCpu;
  private final int contextTokens;
  private final Map<String, Integer> tally = new TreeMap<>();
  private Duration agentCpuMax = Duration.ZERO;
  private Duration auditCpuMax = Duration.ZERO;
  private Bytes32 lastTurn = Bytes32.ZERO;

  /** How a request relates to earlier ones. */
  enum Turn {
    NONE,
    FIRST,
    NEXT
  }

  /** A request that harms an honest node. */
  static final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Violation(String harm, String request) {
      super(harm + " Request: " + request.substring(0, Math.min(request.length(), 500)));
    }
  }

  Target(Checkpoint checkpoint, Supplier<Duration> rendererCpu, Path folder, long seed)
      throws IOException {
    this.rendererCpu = rendererCpu;
    this.contextTokens = checkpoint.contextTokens();
    vllm = new StandInVllm(checkpoint.tokenizer(), checkpoint.vocabularySize(), new Random(seed));
    LocalModel model = checkpoint.listed(vllm.reference());
    var servers =
        new ChatServing.Vllm(
            vllm.url(), Optional.empty(), Optional.empty(), Optional.of(checkpoint.renderer()));
    ChatEngine engine = Engines.chat(model, new EngineOptions(2, 1, ChatServing.on(servers)));
    codec = (RenderingCodec) engine.codec();
    oracle =
        new HonestOracle(
            HonestAgent.DOMAIN, HonestAgent.PARAMS, new CheckpointAuditor(model, servers, _ -> {}));
    agent = new HonestAgent(Files.createTempDirectory(folder, "agent"), model.manifest(), engine);
  }

  int contextTokens() {
    return contextTokens;
  }

  Vocabulary vocabulary() {
    return codec.vocabulary();
  }

  /**
   * Returns the code of the refusal, or {@link #SIGNED}.
   *
   * @throws Violation if the request does harm
   */
  String send(Map<String, ?> request, Turn turn) {
    String text = JsonMapper.shared().writeValueAsString(request);
    byte[] body = text.getBytes(UTF_8);
    if (body.length > Payload.BODY_BYTES_MAX) {
      return "TOO_LARGE";
    }
    vllm.expand = tokens -> expanded(body, tokens);
    Duration start = rendererCpu.get();
    HonestAgent.Reply reply =
        agent.send(
            body,
            Optional.of(turn == Turn.NEXT ? lastTurn : Bytes32.ZERO)
                .filter(_ -> turn != Turn.NONE));
    Duration agentCpu = rendererCpu.get().minus(start);
    agentCpuMax = Collections.max(List.of(agentCpuMax, agentCpu));
    if (agentCpu.compareTo(AGENT_CPU_MAX) > 0) {
      throw new Violation("The agent's renderer took " + agentCpu + ".", text);
    }
    String outcome =
        switch (reply) {
          case HonestAgent.Refused refused -> refused.code();
          case HonestAgent.Signed signed -> audit(signed.opening(), agentCpu, text);
        };
    tally.merge(outcome, 1, Integer::sum);
    return outcome;
  }

  private String audit(ResponseOpening opening, Duration agentCpu, String request) {
    Duration start = rendererCpu.get();
    Finding finding = oracle.judge(opening);
    Duration auditCpu = rendererCpu.get().minus(start);
    auditCpuMax = Collections.max(List.of(auditCpuMax, auditCpu));
    if (!finding.holds()) {
      throw new Violation("A signed response does not pass: " + finding + ".", request);
    }
    if (auditCpu.compareTo(agentCpu.multipliedBy(AUDIT_FACTOR).plus(AUDIT_ALLOWANCE)) > 0) {
      throw new Violation(
          "The audit took " + auditCpu + ", and the agent " + agentCpu + ".", request);
    }
    TurnOutput.parse(opening.getOutput().toByteArray()).ifPresent(output -> lastTurn = output.id());
    return SIGNED;
  }

  private int[] expanded(byte[] body, int[] tokens) {
    EnginePrompt prompt = codec.enginePrompt(new Call(body, Bytes32.ZERO));
    return prompt.images().isEmpty()
        ? tokens
        : IntStream.concat(
                IntStream.of(prompt.tokens()),
                IntStream.of(tokens).skip(prompt.unexpanded().length))
            .toArray();
  }

  @Override
  public String toString() {
    return "%s; most CPU time of the renderer: %s for the agent, %s for an audit"
        .formatted(tally, agentCpuMax, auditCpuMax);
  }

  @Override
  public void close() {
    agent.close();
    oracle.auditor().close();
    vllm.close();
  }
}
