package network.assay.oracle.cli.stats;

/** A span of chain time, without its end, and the last block that is considered. */
record Period(long fromS, long toS, long throughBlock) {}
