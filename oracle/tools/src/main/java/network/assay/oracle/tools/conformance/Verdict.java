package network.assay.oracle.tools.conformance;

/**
 * Whether one row had the expected outcome.
 *
 * @param id the file, or the scenario's number and quote
 * @param why the observed outcome
 */
record Verdict(String id, String family, boolean pass, String expected, String why) {}
