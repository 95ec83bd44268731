package network.assay.oracle.node.engine;

import network.assay.oracle.node.committee.CommitteeManager;
import network.assay.oracle.node.evidence.Cases;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.node.metrics.Metrics;
import network.assay.oracle.node.peer.PeerLinks;
import network.assay.oracle.node.peer.PeerProgress;

/** The running components that the health check, the status and the read-only API query. */
public record EngineState(
    OracleParts parts,
    EventLoop loop,
    PeerLinks links,
    PeerProgress sight,
    CommitteeManager committees,
    Cases cases,
    Metrics metrics) {}
