package network.assay.oracle.node.engine;

import network.assay.oracle.node.committee.CommitteeManager;
import network.assay.oracle.node.evidence.Cases;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.node.metrics.Metrics;
import network.assay.oracle.node.peer.PeerLinks;
import network.assay.oracle.node.peer.PeerProgress;

/** The running parts that health, status and the read interface look at. */
public record EngineState(
    OracleParts parts,
    EventLoop loop,
    PeerLinks links,
    PeerProgress sight,
    CommitteeManager committees,
    Cases cases,
    Metrics metrics) {}
