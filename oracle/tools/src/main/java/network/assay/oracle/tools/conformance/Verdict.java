package network.assay.oracle.tools.conformance;

/**
 * Whether one row came out as expected.
 *
 * @param id the file, or the scenario's number and quote
 * @param why what was seen
 */
record Verdict(String id, String family, boolean pass, String expected, String why) {}
