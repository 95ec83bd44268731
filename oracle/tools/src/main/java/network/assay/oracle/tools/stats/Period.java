package network.assay.oracle.tools.stats;

/** A span of chain time, without its end, and the last block that is considered. */
record Period(long fromS, long toS, long throughBlock) {}
