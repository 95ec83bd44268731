package network.assay.contracts.client.assay;

/** A job's market event and the number of the block that contains it. */
public record JobEvent(AssayEvent.OfJob event, long block) {}
