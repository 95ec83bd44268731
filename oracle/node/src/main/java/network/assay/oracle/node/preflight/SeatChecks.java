package network.assay.oracle.node.preflight;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.OracleStakeCalls.Bond;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.GasEstimator;
import network.assay.contracts.client.send.Tips;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.preflight.Finding;

/** Checks the contracts' code, and the oracle's membership, TLS pin, stake and gas balance. */
final class SeatChecks {
  private static final String SEAT = "seat";
  private static final String STAKE = "stake";
  private static final String NEW_KEY = "create a new key with assay oracle init";

  /** A small report's gas is approximated as the cost of writing this many storage slots. */
  private static final long REPORT_SLOTS = 8;

  private static final long REPORTS_WANTED = 100;

  private final RpcEndpoints rpc;
  private final AssayContracts contracts;
  private final Address key;
  private final Address payer;
  private final Committee committee;

  SeatChecks(RpcEndpoints rpc, AssayContracts contracts, Address key, Address payer) {
    this.rpc = rpc;
    this.contracts = contracts;
    this.key = key;
    this.payer = payer;
    this.committee = contracts.committee().committee(contracts.committee().currentEpoch());
  }

  Committee committee() {
    return committee;
  }

  static Finding code(RpcEndpoints rpc, Deployment at) {
    Map<String, Address> wanted = new TreeMap<>();
    at.contracts().forEach((name, contract) -> wanted.put(name, contract.address()));
    wanted.put("committee", at.committee());
    wanted.put("settlement", at.settlement());
    wanted.put("market", at.market());
    List<String> empty =
        wanted.entrySet().stream()
            .filter(each ->
                rpc.read("code of " + each.getKey(), node -> node.code(each.getValue().hex()))
                        .length()
                    <= 2)
            .map(Map.Entry::getKey)
            .toList();
    return empty.isEmpty()
        ? Finding.good("contracts", wanted.size() + " have code (assay doctor compares it)")
        : Finding.stop(
            "contracts",
            "no code of " + String.join(", ", empty),
            "name the address book that assay deploy wrote for this chain");
  }

  List<Finding> run(Bytes32 pin, long retentionS) {
    List<Finding> found = new ArrayList<>();
    found.add(retention(retentionS, contracts.oracleStake().params().answersAfterS()));
    found.add(seat());
    found.add(tls(pin));
    found.add(stake());
    found.add(gasBalance());
    return found;
  }

  /**
   * Checks that evidence is retained for as long as a verdict can be disputed.
   *
   * @param answersAfterS the time from a report until it can no longer be disputed
   */
  static Finding retention(long retentionS, long answersAfterS) {
    return retentionS >= answersAfterS
        ? Finding.good(
            "retentionS",
            retentionS + " s, and verdicts can be challenged for " + answersAfterS + " s")
        : Finding.stop(
            "retentionS",
            retentionS + " s, but verdicts can be challenged for " + answersAfterS + " s",
            "set it to " + answersAfterS + " or more: evidence must outlive every dispute");
  }

  private Finding seat() {
    if (contracts.committee().isRemoved(key)) {
      return Finding.stop(SEAT, "the key was permanently removed from every committee", NEW_KEY);
    }
    int index = committee.indexOf(key);
    return index < 0
        ? Finding.look(
            SEAT,
            "the key is not in the committee of epoch " + committee.epoch(),
            "give the address and TLS pin (assay oracle init) to the protocol team")
        : Finding.good(
            SEAT, "member " + index + " of " + committee.n() + " in epoch " + committee.epoch());
  }

  private Finding tls(Bytes32 own) {
    int index = committee.indexOf(key);
    if (index < 0) {
      return Finding.good("TLS pin", own + ", not registered on chain yet");
    }
    Bytes32 wanted = committee.pins().get(index);
    return wanted.equals(own)
        ? Finding.good("TLS pin", "as on chain")
        : Finding.stop(
            "TLS pin",
            "this node presents " + own + ", but the chain has " + wanted,
            "restore the tls.pem with that pin, or peers will reject this node until"
                + " the next committee");
  }

  private Finding stake() {
    Bond bond = contracts.oracleStake().bond(key);
    if (bond.punished()) {
      return Finding.stop(STAKE, "the key is permanently banned for equivocation", NEW_KEY);
    }
    BigInteger wanted = contracts.oracleStake().params().bondMin();
    String found = Amounts.dollars(bond.active()) + " of " + Amounts.dollars(wanted);
    return bond.active().compareTo(wanted) >= 0
        ? Finding.good(STAKE, found)
        : Finding.look(
            STAKE,
            found,
            "top it up with assay oracle bond stake, or anyone can remove the key"
                + " from the committee");
  }

  private Finding gasBalance() {
    BigInteger has = rpc.compareBalance(payer.hex());
    BigInteger perGas =
        rpc.read("the base fee", node -> node.head())
            .baseFeePerGas()
            .shiftLeft(1)
            .add(Tips.of(rpc));
    GasEstimator gas = new GasEstimator(rpc, payer);
    BigInteger wanted =
        perGas
            .multiply(BigInteger.valueOf(gas.transferGas() + REPORT_SLOTS * gas.slotGas()))
            .multiply(BigInteger.valueOf(REPORTS_WANTED));
    return has.compareTo(wanted) >= 0
        ? Finding.good("ETH for gas", Amounts.eth(has))
        : Finding.look(
            "ETH for gas",
            Amounts.eth(has)
                + ", and "
                + REPORTS_WANTED
                + " reports cost up to "
                + Amounts.eth(wanted),
            "send ETH to " + payer + ", or other oracles must send this oracle's reports");
  }
}
