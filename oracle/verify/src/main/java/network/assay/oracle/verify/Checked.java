package network.assay.oracle.verify;

/** One check of a job's evidence, with its result. */
public record Checked(Check check, Finding finding) {}
