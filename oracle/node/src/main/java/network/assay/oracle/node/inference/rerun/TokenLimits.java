package network.assay.oracle.node.inference.rerun;

/**
 * Bounds the tokens of running audits, for an engine that works first come, first served. An audit
 * starts while fewer tokens than the limit are running, so even the longest one gets its turn.
 *
 * @param committed for each provider
 * @param uncommitted for each provider; such audits may never be paid for
 * @param uncommittedTotal for all providers together
 */
record TokenLimits(long committed, long uncommitted, long uncommittedTotal) {
  static final TokenLimits NONE = new TokenLimits(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
  static final TokenLimits REFERENCE_SERVER = new TokenLimits(131_072, 32_768, 65_536);
}
