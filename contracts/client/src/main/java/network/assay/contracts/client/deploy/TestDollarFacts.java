package network.assay.contracts.client.deploy;

/** The name and version in the test token's EIP-712 domain. They must match its contract. */
final class TestDollarFacts {
  static final String NAME = "Assay Test Dollar (worthless)";
  static final String VERSION = "1";

  private TestDollarFacts() {}
}
