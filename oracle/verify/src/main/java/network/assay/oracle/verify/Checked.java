package network.assay.oracle.verify;

/** A check and its finding. */
public record Checked(Check check, Finding finding) {}
