package network.assay.oracle.node.engine;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.evidence.Judge;
import network.assay.oracle.node.peer.PeerLinks;
import network.assay.oracle.node.peer.PeerTransport;
import network.assay.oracle.node.program.Reruns;
import network.assay.oracle.report.Timings;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.opening.OpeningWindow;

/**
 * The opened and validated dependencies of an engine.
 *
 * @param hardware the rules for TEE evidence; without them, ATTESTED jobs get no verdict
 * @param peers the oracles' endpoints by signing key, possibly including this node
 * @param challenges one profile for each GPU class that is challenged
 */
public record OracleParts(
    EcdsaSigner key,
    Store store,
    Chain chain,
    Judge judge,
    Optional<HardwareRules> hardware,
    PeerTransport transport,
    Map<Address, PeerLinks.Endpoint> peers,
    OracleConfig.Listen ingressListen,
    OracleConfig.Listen peerListen,
    long openTimeoutMs,
    long openingWindowS,
    Timings timings,
    int verifyThreads,
    long retentionS,
    List<ClassProfile> challenges,
    Optional<Reruns> reruns) {
  public OracleParts {
    challenges = List.copyOf(challenges);
    peers = Map.copyOf(peers);
  }

  /** Returns the time that a device has to deliver the sampled values and their proofs. */
  public OpeningWindow openingWindow() {
    return new OpeningWindow(
        openingWindowS, Math.ceilDiv(openTimeoutMs, 1_000), chain.liabilityWindowS());
  }

  public OracleParts(
      EcdsaSigner key,
      Store store,
      Chain chain,
      Judge judge,
      Optional<HardwareRules> hardware,
      PeerTransport transport,
      Map<Address, PeerLinks.Endpoint> peers,
      OracleConfig.Listen ingressListen,
      OracleConfig.Listen peerListen,
      long openTimeoutMs,
      Timings timings,
      int verifyThreads,
      long retentionS,
      List<ClassProfile> challenges) {
    this(
        key,
        store,
        chain,
        judge,
        hardware,
        transport,
        peers,
        ingressListen,
        peerListen,
        openTimeoutMs,
        OpeningWindow.DEFAULT_S,
        timings,
        verifyThreads,
        retentionS,
        challenges,
        Optional.empty());
  }
}
