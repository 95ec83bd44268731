package network.assay.contracts.protocol.telemetry.score;

/** A class's feed for one hour, over its eligible devices that report the field. */
public record ClassAggregate(
    String className, String feed, long value, int decimals, int devices) {}
