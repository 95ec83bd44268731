package network.assay.contracts.cli.config;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import network.assay.contracts.client.assay.CourtParams;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.FundParams;
import network.assay.contracts.client.assay.Governors;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.assay.OracleParams;
import network.assay.contracts.client.assay.RateParams;
import network.assay.contracts.client.assay.TelemetryParams;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.config.KeyProblems;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The configuration of a deployment, read from JSON with comments. {@code assay deploy --template}
 * prints an example. Later changes go through governance and its timelock.
 *
 * @param chainId the chain's id; any other chain is rejected
 * @param rpc the RPC endpoints; the responses of two independent ones are compared
 * @param publicRpc endpoints to publish; by default those of {@code rpc} that cannot hold an API
 *     key
 * @param coordinator the coordinator's URL to publish
 * @param blockTimeS seconds between blocks; measured on the chain by default
 * @param label a different label deploys the same plan a second time
 * @param signer the deployer's key
 * @param token the stablecoin; by default a worthless test dollar is deployed
 * @param minter the only account that may mint test dollars, or "deployer"; by default anyone may
 * @param permit2 the address of Uniswap's Permit2; without it, Permit2 payments are disabled
 * @param governance the governance accounts and delays
 * @param treasury receives the treasury's share of fees; by default governance decides its use
 * @param insurance receives the remainder of slashed stake; by default the insurance pool
 * @param unbondingDelayS seconds; by default the longest job and its dispute, plus a day
 * @param committee the initial oracles, 4, 7, 10 … 31 of them
 * @param panel the fallback appeal panel for when none can be drawn: at most 31 entries of ADDRESS,
 *     ADDRESS@HOST:PORT or "deployer"; empty by default
 * @param inference the inference market's parameters; by default derived from {@code market}
 * @param telemetry the schedule of device readings; by default 5-minute slots and hourly reports
 * @param models models that {@code deploy} lists: {@code HUB_ID[@REVISION]}, a folder or a GGUF
 *     file
 */
public record NetworkFile(
    long chainId,
    List<URI> rpc,
    Optional<List<URI>> publicRpc,
    Optional<URI> coordinator,
    Optional<Long> blockTimeS,
    Optional<String> label,
    SignerChoice signer,
    Optional<DeploymentPlan.Token> token,
    Optional<String> minter,
    Optional<Address> permit2,
    Governance governance,
    Optional<Address> treasury,
    Optional<Address> insurance,
    Optional<Long> unbondingDelayS,
    List<Oracle> committee,
    Optional<List<String>> panel,
    MarketParams market,
    RateParams metered,
    CourtParams court,
    OracleParams oracles,
    FundParams funds,
    Optional<InferenceParams> inference,
    Optional<Telemetry> telemetry,
    Optional<List<String>> models) {
  private static final int FILE_BYTES_MAX = 1 << 20;
  private static final int RPC_MAX = 8;
  private static final int PANEL_MAX = 31;
  private static final long DAY_S = 86_400;

  private static final JsonMapper MAPPER =
      Json.mapper()
          .rebuild()
          .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
          .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
          .build();

  /**
   * One oracle of the initial committee.
   *
   * @param name a display name
   * @param key its signing address
   * @param pin SHA-256 of its TLS SubjectPublicKeyInfo
   * @param address its public {@code host:port}, for the network description
   */
  public record Oracle(Optional<String> name, Address key, Bytes32 pin, Optional<String> address) {}

  /**
   * The governance accounts and delays. An omitted account defaults to the deployer, and the zero
   * address leaves a role unassigned. Without a publisher, the committee publishes reward roots.
   *
   * @param timelockDelayS seconds before a proposal can be executed
   * @param rotationDelayS seconds before a committee rotation can be executed
   */
  public record Governance(
      long timelockDelayS,
      long rotationDelayS,
      Optional<List<Address>> proposers,
      Optional<Address> rotator,
      Optional<Address> emergency,
      Optional<Address> keeper,
      Optional<Address> attester,
      Optional<Address> publisher) {
    Governors with(Address deployer) {
      return new Governors(
          timelockDelayS,
          rotationDelayS,
          proposers.orElse(List.of(deployer)),
          rotator.orElse(deployer),
          emergency.orElse(deployer),
          keeper.orElse(deployer),
          attester.orElse(deployer),
          publisher.orElse(Address.ZERO));
    }
  }

  /**
   * The schedule of device telemetry.
   *
   * @param slotS seconds that one batch of readings covers
   * @param hourS seconds that one report covers
   */
  public record Telemetry(long slotS, long hourS) {
    TelemetryParams params() {
      try {
        return new TelemetryParams(slotS, hourS);
      } catch (IllegalArgumentException e) {
        throw new ConfigProblem(String.valueOf(e.getMessage()), e);
      }
    }
  }

  /** The built-in example network files. */
  public enum Template {
    TESTNET,
    DEVELOPMENT
  }

  public NetworkFile {
    rpc = List.copyOf(rpc);
    committee = List.copyOf(committee);
    if (rpc.isEmpty() || rpc.size() > RPC_MAX) {
      throw new ConfigProblem(
          "\"rpc\" must list 1 to %s endpoints, but lists %s.".formatted(RPC_MAX, rpc.size()));
    }
    if (blockTimeS.filter(seconds -> seconds < 1 || seconds > DAY_S).isPresent()) {
      throw new ConfigProblem("\"blockTimeS\" must be from 1 to " + DAY_S + ", or left out.");
    }
  }

  public static NetworkFile read(Path file) {
    try {
      if (Files.size(file) > FILE_BYTES_MAX) {
        throw new ConfigProblem(
            "The network file has %s bytes, but the limit is %s."
                .formatted(Files.size(file), FILE_BYTES_MAX));
      }
      NetworkFile read = parse(Files.readAllBytes(file));
      // Throws if the OracleCommittee contract would reject these keys and pins.
      new Committee(1, read.keys(), read.pins());
      DescriptionFile.validate(read);
      return read;
    } catch (IOException e) {
      throw new ConfigProblem(
          "Cannot read the network file %s: %s".formatted(file, e.getMessage()), e);
    } catch (JacksonException e) {
      throw new ConfigProblem("The network file %s is invalid: %s".formatted(file, where(e)), e);
    }
  }

  /**
   * Parses a network file. If it omits {@code market.liabilityWindowS}, the default is used, and
   * that duration is also added to each unbonding delay that the file sets.
   */
  private static NetworkFile parse(byte[] json) {
    JsonNode root = MAPPER.readTree(json);
    if (!(root.path("market") instanceof ObjectNode market) || market.has("liabilityWindowS")) {
      // Parse the bytes instead of the tree, so that errors have line numbers.
      return MAPPER.readValue(json, NetworkFile.class);
    }
    long windowS = MarketParams.defaultLiabilityWindowS(market.path("reportExtensionS").asLong(0));
    market.put("liabilityWindowS", windowS);
    for (JsonNode each : List.of(root, root.path("oracles"))) {
      if (each instanceof ObjectNode holder && holder.path("unbondingDelayS").isIntegralNumber()) {
        holder.put("unbondingDelayS", holder.path("unbondingDelayS").asLong() + windowS);
      }
    }
    return MAPPER.treeToValue(root, NetworkFile.class);
  }

  private static String where(JacksonException e) {
    @Nullable Throwable cause = e.getCause();
    String what =
        cause instanceof ConfigProblem problem && problem.getMessage() != null
            ? problem.getMessage()
            : describe(e);
    return e.getLocation() == null || e.getLocation().getLineNr() < 1
        ? what
        : "line " + e.getLocation().getLineNr() + ": " + what;
  }

  private static String describe(JacksonException e) {
    String path =
        e.getPath().stream()
            .map(step -> step.getIndex() < 0 ? step.getPropertyName() : "" + step.getIndex())
            .collect(Collectors.joining("."));
    if (e instanceof MismatchedInputException mismatch) {
      return (path.isEmpty() ? "Its content" : path) + " " + KeyProblems.of(mismatch);
    }
    String reason = e.getCause() == null ? e.getOriginalMessage() : e.getCause().getMessage();
    return (path.isEmpty() ? "" : path + ": ") + reason;
  }

  public static String template(Template which) {
    String name = which == Template.TESTNET ? "testnet.jsonc" : "development.jsonc";
    try (InputStream in = NetworkFile.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException("no resource " + name);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new IllegalStateException("cannot read the resource " + name, e);
    }
  }

  private List<Address> keys() {
    return committee.stream().map(Oracle::key).toList();
  }

  private List<Bytes32> pins() {
    return committee.stream().map(Oracle::pin).toList();
  }

  private List<Address> panelWith(Address deployer) {
    List<Address> members = new ArrayList<>();
    for (String member : panel.orElse(List.of())) {
      try {
        members.add(
            member.equals("deployer") ? deployer : Address.fromHex(member.split("@", 2)[0]));
      } catch (ProtocolException e) {
        throw new ConfigProblem(
            "Each member of \"panel\" must be an address or \"deployer\", but one is "
                + member
                + ". Name the signing addresses of oracle nodes outside the committee.",
            e);
      }
    }
    return members;
  }

  public DeploymentPlan plan(Address deployer) {
    DeploymentPlan plan =
        new DeploymentPlan(
            token,
            permit2.orElse(Address.ZERO),
            governance.with(deployer),
            insurance.orElse(Address.ZERO),
            treasury.orElse(Address.ZERO),
            keys(),
            pins(),
            panelWith(deployer),
            unbondingDelayS.orElse(longestAnswerS() + DAY_S),
            market,
            metered,
            court,
            oracles,
            funds,
            label.orElse(""),
            inference.orElseGet(() -> InferenceParams.defaults(market, committee.size())),
            telemetry.map(Telemetry::params).orElseGet(TelemetryParams::defaults),
            minter.map(account -> account.equals("deployer") ? deployer : Units.address(account)));
    requireSound(plan);
    return plan;
  }

  /** Returns how long stake must remain slashable: the longest job plus a dispute, in seconds. */
  private long longestAnswerS() {
    return market.longestJobS() + court.disputeS();
  }

  /**
   * Rejects parameters that would make the deployment revert partway, and unsafe combinations of
   * parameters that the contracts cannot check themselves.
   */
  private void requireSound(DeploymentPlan plan) {
    above(
        "unbondingDelayS",
        plan.unbondingDelayS(),
        longestAnswerS(),
        "the longest that a job and its dispute may take, or stake could leave before a verdict");
    above(
        "oracles.answersAfterS",
        oracles.answersAfterS(),
        market.challengeWindowMaxS() + court.disputeS() - 1,
        "the longest challenge window and dispute, less one");
    above(
        "oracles.unbondingDelayS",
        oracles.unbondingDelayS(),
        market.overlapS() + oracles.answersAfterS(),
        "a retired committee's overlap and what follows, or an oracle's stake could leave before it");
    above("governance.timelockDelayS", governance.timelockDelayS(), 0, "0: decisions wait");
    above("governance.rotationDelayS", governance.rotationDelayS(), 0, "0: rotations wait");
    above(
        "market.liabilityWindowS",
        market.liabilityWindowS(),
        0,
        "0: fraud must be provable after an exit");
    requireMeteredJobsFitOverlap();
    above("metered.closeWindowS", metered.closeWindowS(), 0, "0");
    above(
        "court.draw.delayBlocks", court.draw().delayBlocks(), 0, "0: the block must not be known");
    if (plan.inference().lifeS() > market.overlapS()) {
      throw new ConfigProblem(
          "The periods of \"inference\" add up to "
              + plan.inference().lifeS()
              + " seconds, but a committee stays valid for only "
              + market.overlapS()
              + " after its rotation. Shorten inference.sessionMaxS.");
    }
    long split = (long) funds.oracleBps() + funds.insuranceBps() + funds.treasuryBps();
    if (split != 10_000) {
      throw new ConfigProblem(
          "oracleBps, insuranceBps and treasuryBps in \"funds\" must add up to 10000, not "
              + split
              + ".");
    }
    if (court.draw().size() < 1 || court.draw().size() > PANEL_MAX) {
      throw new ConfigProblem(
          "\"court.draw.size\" must be from 1 to %s, but is %s."
              .formatted(PANEL_MAX, court.draw().size()));
    }
    if (plan.panel().size() > PANEL_MAX || plan.governors().proposers().isEmpty()) {
      throw new ConfigProblem(
          "\"panel\" may have at most %s members, and a proposer is required. Found %s members and %s proposers."
              .formatted(PANEL_MAX, plan.panel().size(), plan.governors().proposers().size()));
    }
  }

  private void requireMeteredJobsFitOverlap() {
    long liableS =
        metered.windowMaxS()
            + metered.closeWindowMaxS()
            + market.challengeWindowMaxS()
            + court.disputeS()
            + market.liabilityWindowS();
    if (liableS > market.overlapS()) {
      throw new ConfigProblem(
          "A metered job can be reported for up to "
              + liableS
              + " seconds, but a committee stays valid for only "
              + market.overlapS()
              + " after its rotation. Shorten metered.windowMaxS.");
    }
  }

  private static void above(String name, long got, long bound, String why) {
    if (got <= bound) {
      throw new ConfigProblem(
          "%s is %s, but must be above %s, %s.".formatted(name, got, bound, why));
    }
  }
}
