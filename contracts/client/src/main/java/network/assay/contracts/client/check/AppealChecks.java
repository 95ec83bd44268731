package network.assay.contracts.client.check;

import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.assay.CourtParams;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DrawParams;
import network.assay.contracts.client.assay.SeatCalls;
import network.assay.contracts.client.chains.ChainPreset;
import network.assay.contracts.client.chains.internal.DrawDelay;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.protocol.Address;

/** Checks that a panel could decide an appeal against the current committee's verdicts. */
final class AppealChecks {
  /** The address of EIP-2935's contract, which stores the last 8,191 block hashes. */
  private static final String HISTORY = "0x0000f90827f1c53a10cb7a02335b175320002935";

  private static final String DELAY = "delay before a draw";
  private static final int HASHES_WITHOUT_HISTORY = 256;
  private static final int BLOCKS_SEARCHED = 64;

  /** The minimum balance for sending a vote: a million gas at 1 gwei. */
  private static final BigInteger VOTE_WEI = BigInteger.TEN.pow(15);

  private final AssayContracts contracts;
  private final Deployment at;
  private final RpcEndpoints rpc;
  private final Findings findings;

  AppealChecks(AssayContracts contracts, RpcEndpoints rpc, Findings findings) {
    this.contracts = contracts;
    this.at = contracts.deployment();

    this.rpc = rpc;
    this.findings = findings;
  }

  void run() {
    if (at.find("DisputeCourt").isEmpty() || at.find("PanelDraw").isEmpty()) {
      findings.add(
          new CheckResult.Noted("appeals", "the address book has no DisputeCourt and PanelDraw"));
      return;
    }
    findings.ask("appeals", this::way);
    findings.ask("time to draw a panel", this::time);
    findings.ask("hashes of past blocks", this::history);
    ChainPreset.of(rpc.chainId()).ifPresent(chain -> findings.ask(DELAY, () -> delay(chain)));
  }

  /** Reports which panel would decide an appeal: a random one, the appointed one, or none. */
  private CheckResult way() {

    long epoch = contracts.committee().currentEpoch();
    long size = contracts.panel().params().draw().size();
    long candidates = contracts.panel().candidates(epoch);
    String outside = candidates + " candidates outside epoch " + epoch + "'s committee";
    if (candidates >= size) {
      return new CheckResult.Accepted(
          "appeals", "a panel of " + size + " is drawn from " + outside);
    }
    SeatCalls.Strength named = contracts.seats().strength(epoch);
    long able = named.eligible();
    long quorum = named.quorum();
    if (able >= quorum) {
      return withGas(
          "the named panel decides, "
              + able
              + " of it can vote and "
              + quorum
              + " must agree: only "
              + outside
              + ", a drawn one needs "
              + size);
    }
    return new CheckResult.Noted(
        "appeals",
        "verdicts cannot be appealed: "
            + outside
            + ", a panel needs "
            + size
            + "; of a named panel "
            + able
            + " can vote, and "
            + quorum
            + " must agree. Matrix work can be challenged all the same");
  }

  /**
   * Checks that the appointed panel's members have enough ETH for the gas of a vote. The chain
   * cannot show whether their nodes are running.
   */
  private CheckResult withGas(String panel) {
    String found = panel + ". The members' nodes were not contacted";
    List<Address> unfunded =
        contracts.seats().members().stream()
            .filter(member -> rpc.compareBalance(member.hex()).compareTo(VOTE_WEI) < 0)
            .toList();
    return unfunded.isEmpty()
        ? new CheckResult.Accepted("appeals", found)
        : new CheckResult.Noted(
            "appeals",
            "%s, and %s have less than %s to send a vote. Their operators must fund and start them"
                .formatted(found, unfunded, Units.eth(VOTE_WEI)));
  }

  /** Checks that the wait for the random panel takes at most a quarter of the voting window. */
  private CheckResult time() {
    CourtParams court = contracts.panel().params();
    long delayBlocks = court.draw().delayBlocks();
    long drawS = court.voteWindowS() / 2;
    BlockHeader head = rpc.read("the head", RpcNode::head);
    // Stop at block 1, because the genesis block's timestamp is arbitrary, and often 0.
    long back = Math.min(BLOCKS_SEARCHED, head.number() - 1);
    if (back <= 0) {
      return new CheckResult.Noted("time to draw a panel", "no blocks yet to measure");
    }
    BlockHeader before = rpc.header(head.number() - back);
    long waitS = (head.timestampS() - before.timestampS()) * (delayBlocks + 1) / back;
    String shown =
        delayBlocks + " blocks take about " + waitS + " s, of " + drawS + " s in which to draw";
    return waitS * 2 <= drawS
        ? new CheckResult.Accepted("time to draw a panel", shown)
        : new CheckResult.Noted(
            "time to draw a panel", shown + ": little or none is left, unless blocks come faster");
  }

  /** Checks that the fixed delay before panel selection still suits the chain's block time. */
  private CheckResult delay(ChainPreset chain) {
    DrawParams draw = contracts.panel().params().draw();
    Optional<Duration> measured = DrawDelay.measureBlockTime(rpc);
    return DrawDelay.problem(chain, measured, draw.delayBlocks())
        .filter(_ -> draw.randao())
        .map(problem ->
            problem + " The deployed delay cannot change, so this needs a new deployment.")
        .or(() -> measured.flatMap(each -> DrawDelay.mismatch(chain, each)))
        .<CheckResult>map(problem -> new CheckResult.Noted(DELAY, problem))
        .orElse(new CheckResult.Accepted(DELAY, draw.delayBlocks() + " blocks suit " + chain.id()));
  }

  private CheckResult history() {
    String code = rpc.read("the code of " + HISTORY, node -> node.code(HISTORY));
    return code.length() > 2
        ? new CheckResult.Accepted("hashes of past blocks", "kept for 8191 blocks")
        : new CheckResult.Noted(
            "hashes of past blocks",
            "this chain has no EIP-2935: a panel must be drawn within "
                + HASHES_WITHOUT_HISTORY
                + " blocks");
  }
}
