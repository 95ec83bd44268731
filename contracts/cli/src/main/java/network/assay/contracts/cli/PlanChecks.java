package network.assay.contracts.cli;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.TestDollarAbi;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.DrawParams;
import network.assay.contracts.client.chains.ChainPreset;
import network.assay.contracts.client.chains.ChainPreset.Randomness;
import network.assay.contracts.client.chains.internal.DrawDelay;
import network.assay.contracts.client.rpc.CallRequest;
import network.assay.contracts.client.rpc.RawHeader;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.send.GasLimits;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.service.ConfigProblem;

/** Checks a plan against what the chain has: its token, block time, finality and randomness. */
final class PlanChecks {

  private static final int DOLLAR_DECIMALS = 6;

  private final RpcEndpoints rpc;
  private final DeploymentPlan plan;
  private final Optional<ChainPreset> preset;
  private final boolean arbitrum;

  PlanChecks(RpcEndpoints rpc, DeploymentPlan plan) {
    this.rpc = rpc;
    this.plan = plan;
    this.preset = ChainPreset.of(rpc.chainId());
    this.arbitrum = rpc.read("the head", GasLimits::read).rules() == GasLimits.Rules.ARBITRUM;
  }

  /**
   * Refuses a plan that cannot work on this chain, and returns the warnings about any other.
   *
   * @param blockTimeS from the network file
   */
  List<String> review(Optional<Long> blockTimeS) {
    AppealPlan appeals = new AppealPlan(plan, pace(blockTimeS));
    appeals.requireWorkable();
    preset.ifPresent(this::requireWindowsOutlastFinality);
    if (plan.court().draw().randao()) {
      requireRandao();
    }
    plan.token().ifPresent(this::requireToken);
    if (!plan.permit2().isZero()) {
      requireCode("permit2", plan.permit2(), "Leave it out to disable Permit2 payments.");
    }
    List<String> warnings = new ArrayList<>(PlanWarnings.of(rpc.chainId(), plan));
    warnings.addAll(appeals.warnings());
    plan.token().flatMap(token -> decimalsWarning(token.address())).ifPresent(warnings::add);
    preset.ifPresent(chain -> {
      Optional<Duration> measured = DrawDelay.measureBlockTime(rpc);
      measured.flatMap(each -> DrawDelay.mismatch(chain, each)).ifPresent(warnings::add);
      randomnessWarning(chain, measured).ifPresent(warnings::add);
    });
    if (preset.isEmpty() && plan.court().draw().randao()) {
      DrawDelay.opStackProblem(rpc, plan.court().draw().delayBlocks()).ifPresent(warnings::add);
    }
    return warnings;
  }

  /** The pace of {@code block.number}. A network file can name a slower one than the preset's. */
  private BlockPace pace(Optional<Long> blockTimeS) {
    Optional<Duration> known =
        preset
            .or(() -> arbitrum ? Optional.of(ChainPreset.ARBITRUM_SEPOLIA) : Optional.empty())
            .map(ChainPreset::contractBlockTime);
    return Stream.concat(known.stream(), blockTimeS.map(Duration::ofSeconds).stream())
        .max(Comparator.naturalOrder())
        .map(BlockPace::of)
        .orElseGet(() -> rpc.read("the block interval", RpcNode::pace));
  }

  /** A reorganisation must not be able to consume a whole window in which a party can object. */
  private void requireWindowsOutlastFinality(ChainPreset chain) {
    long finalityS = chain.finality().toSeconds();
    new TreeMap<>(
            Map.of(
                "market.challengeWindowS", plan.params().challengeWindowS(),
                "market.liabilityWindowS", plan.params().liabilityWindowS(),
                "metered.closeWindowS", plan.rate().closeWindowS(),
                "court.answerWindowS", plan.court().answerWindowS(),
                "court.voteWindowS", plan.court().voteWindowS()))
        .forEach((key, seconds) -> {
          if (seconds <= finalityS) {
            throw new ConfigProblem(
                "\"%s\" is %d s, but a block of %s can be reorganised for %d s. Make it longer."
                    .formatted(key, seconds, chain.id(), finalityS));
          }
        });
  }

  private void requireRandao() {
    if (arbitrum || preset.filter(each -> each.randomness() == Randomness.BLOCK_HASH).isPresent()) {
      throw noRandao("Arbitrum gives contracts neither RANDAO nor the hashes of its headers.");
    }
    Optional<String> problem = rpc.read("the latest header", RawHeader::randaoProblem);
    if (problem.isPresent()) {
      throw noRandao(problem.get());
    }
  }

  private static ConfigProblem noRandao(String reason) {
    return new ConfigProblem(
        "No panel could be drawn with \"court.draw.randao\": true. "
            + reason
            + " Set it to false to use block hashes.");
  }

  private Optional<String> randomnessWarning(ChainPreset chain, Optional<Duration> measured) {
    DrawParams draw = plan.court().draw();
    if (!draw.randao()) {
      return Optional.of(
          "Panels are drawn from block hashes, which a block producer can influence.");
    }
    return DrawDelay.problem(chain, measured, draw.delayBlocks());
  }

  private void requireToken(DeploymentPlan.Token token) {
    String usdc =
        preset
            .flatMap(ChainPreset::usdc)
            .filter(known -> !known.address().equals(token.address()))
            .map(known -> " USDC is at " + known.address() + ".")
            .orElse("");
    requireCode("token", token.address(), "Leave it out to deploy a test dollar." + usdc);
    Eip712Domain domain =
        new Eip712Domain(
            token.name(), token.version(), BigInteger.valueOf(rpc.chainId()), token.address());
    if (!domainSeparator(token.address()).equals(domain.separator().hex())) {
      throw new ConfigProblem(
          ("The token at %s does not sign with name \"%s\" and version \"%s\", so every payment"
                  + " would fail. Use the values of its name() and version().%s")
              .formatted(token.address(), token.name(), token.version(), usdc));
    }
  }

  /** Not a refusal: the contracts count base units, and such a network may be deployed already. */
  private Optional<String> decimalsWarning(Address token) {
    String consequence =
        " Assay counts 1,000,000 base units as a dollar, so stakes and prices may be worth far"
            + " more or less than they show. Use a token with %d decimals."
                .formatted(DOLLAR_DECIMALS);
    Optional<BigInteger> decimals = decimals(token);
    if (decimals.isEmpty()) {
      return Optional.of("The token at " + token + " has no decimals()." + consequence);
    }
    return decimals
        .filter(found -> !found.equals(BigInteger.valueOf(DOLLAR_DECIMALS)))
        .map(found -> "The token at " + token + " has " + found + " decimals." + consequence);
  }

  private Optional<BigInteger> decimals(Address token) {
    try {
      CallRequest view = CallRequest.view(token.hex(), TestDollarAbi.decimals().data());
      String digits = rpc.compareCall("the token's decimals", view).substring(2);
      return digits.isEmpty() ? Optional.empty() : Optional.of(new BigInteger(digits, 16));
    } catch (RpcException.ErrorAnswer e) {
      if (!e.isRevert()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private String domainSeparator(Address token) {
    try {
      String view = TestDollarAbi.DOMAIN_SEPARATOR().data();
      return rpc.compareCall("the token's domain", CallRequest.view(token.hex(), view));
    } catch (RpcException.ErrorAnswer e) {
      if (!e.isRevert()) {
        throw e;
      }
      throw new ConfigProblem(
          "The token at " + token + " has no DOMAIN_SEPARATOR(). Use one that supports EIP-3009.",
          e);
    }
  }

  private void requireCode(String key, Address address, String advice) {
    if (rpc.read("code at " + address, node -> node.code(address.hex())).length() <= 2) {
      throw new ConfigProblem(
          "\"%s\" is %s, but chain %d has no contract there. %s"
              .formatted(key, address, rpc.chainId(), advice));
    }
  }
}
