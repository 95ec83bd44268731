package network.assay.contracts.client.assay;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;

/**
 * The parameters of a deployment.
 *
 * @param token the stablecoin; empty deploys the worthless test dollar
 * @param permit2 the address of Uniswap's Permit2; zero disables Permit2 payments
 * @param governors the governance accounts and delays
 * @param insurance receives the remainder of slashed stake; zero selects the insurance pool
 * @param treasury receives the treasury's share of fees; zero selects the access manager
 * @param keys the first committee's signing addresses, 3f+1
 * @param pins SHA-256 of their TLS keys, by index
 * @param panel the fallback appeal panel for when none can be drawn, 0 to 31 members
 * @param unbondingDelayS how long stake stays slashable after its owner requests a withdrawal
 * @param label affects every address, so a different label deploys the same plan a second time
 * @param minter the only account that may mint test dollars; if empty, anyone may
 */
public record DeploymentPlan(
    Optional<Token> token,
    Address permit2,
    Governors governors,
    Address insurance,
    Address treasury,
    List<Address> keys,
    List<Bytes32> pins,
    List<Address> panel,
    long unbondingDelayS,
    MarketParams params,
    RateParams rate,
    CourtParams court,
    OracleParams oracles,
    FundParams funds,
    String label,
    InferenceParams inference,
    TelemetryParams telemetry,
    Optional<Address> minter) {
  /** An existing token with its EIP-712 name and version. */
  public record Token(Address address, String name, String version) {}

  public DeploymentPlan {
    if (token.isPresent() && minter.isPresent()) {
      throw new IllegalArgumentException(
          "An existing token has no minter. Leave out \"token\" or \"minter\".");
    }
    keys = List.copyOf(keys);
    pins = List.copyOf(pins);
    panel = List.copyOf(panel);
  }

  /** Creates a plan without a minter, so that anyone can mint the test token. */
  public DeploymentPlan(
      Optional<Token> token,
      Address permit2,
      Governors governors,
      Address insurance,
      Address treasury,
      List<Address> keys,
      List<Bytes32> pins,
      List<Address> panel,
      long unbondingDelayS,
      MarketParams params,
      RateParams rate,
      CourtParams court,
      OracleParams oracles,
      FundParams funds,
      String label,
      InferenceParams inference,
      TelemetryParams telemetry) {
    this(
        token,
        permit2,
        governors,
        insurance,
        treasury,
        keys,
        pins,
        panel,
        unbondingDelayS,
        params,
        rate,
        court,
        oracles,
        funds,
        label,
        inference,
        telemetry,
        Optional.empty());
  }

  /** Creates a plan with the default telemetry parameters. */
  public DeploymentPlan(
      Optional<Token> token,
      Address permit2,
      Governors governors,
      Address insurance,
      Address treasury,
      List<Address> keys,
      List<Bytes32> pins,
      List<Address> panel,
      long unbondingDelayS,
      MarketParams params,
      RateParams rate,
      CourtParams court,
      OracleParams oracles,
      FundParams funds,
      String label,
      InferenceParams inference) {
    this(
        token,
        permit2,
        governors,
        insurance,
        treasury,
        keys,
        pins,
        panel,
        unbondingDelayS,
        params,
        rate,
        court,
        oracles,
        funds,
        label,
        inference,
        TelemetryParams.defaults());
  }

  /** Creates a plan with the default parameters of the inference market. */
  public DeploymentPlan(
      Optional<Token> token,
      Address permit2,
      Governors governors,
      Address insurance,
      Address treasury,
      List<Address> keys,
      List<Bytes32> pins,
      List<Address> panel,
      long unbondingDelayS,
      MarketParams params,
      RateParams rate,
      CourtParams court,
      OracleParams oracles,
      FundParams funds,
      String label) {
    this(
        token,
        permit2,
        governors,
        insurance,
        treasury,
        keys,
        pins,
        panel,
        unbondingDelayS,
        params,
        rate,
        court,
        oracles,
        funds,
        label,
        InferenceParams.defaults(params, keys.size()));
  }

  /**
   * Creates a plan for development chains, with short windows and no appeal panel.
   *
   * @param account the account that holds every governance role
   */
  public DeploymentPlan(
      Optional<Token> token,
      Address account,
      Address insurance,
      Address treasury,
      List<Address> keys,
      List<Bytes32> pins,
      long unbondingDelayS,
      MarketParams params) {
    this(
        token,
        Address.ZERO,
        Governors.development(account),
        insurance,
        treasury,
        keys,
        pins,
        List.of(),
        unbondingDelayS,
        params,
        RateParams.development(),
        CourtParams.development(),
        OracleParams.development(params.overlapS()),
        FundParams.standard(),
        "");
  }

  public DeploymentPlan withMarkets(MarketParams fixed, RateParams metered) {
    return new DeploymentPlan(
        token,
        permit2,
        governors,
        insurance,
        treasury,
        keys,
        pins,
        panel,
        unbondingDelayS,
        fixed,
        metered,
        court,
        oracles,
        funds,
        label,
        inference,
        telemetry,
        minter);
  }

  public DeploymentPlan withPanel(List<Address> members, CourtParams rules) {
    return new DeploymentPlan(
        token,
        permit2,
        governors,
        insurance,
        treasury,
        keys,
        pins,
        members,
        unbondingDelayS,
        params,
        rate,
        rules,
        oracles,
        funds,
        label,
        inference,
        telemetry,
        minter);
  }

  public DeploymentPlan withFunds(FundParams others) {
    return new DeploymentPlan(
        token,
        permit2,
        governors,
        insurance,
        treasury,
        keys,
        pins,
        panel,
        unbondingDelayS,
        params,
        rate,
        court,
        oracles,
        others,
        label,
        inference,
        telemetry,
        minter);
  }

  public DeploymentPlan withTelemetry(TelemetryParams other) {
    return new DeploymentPlan(
        token,
        permit2,
        governors,
        insurance,
        treasury,
        keys,
        pins,
        panel,
        unbondingDelayS,
        params,
        rate,
        court,
        oracles,
        funds,
        label,
        inference,
        other,
        minter);
  }

  public DeploymentPlan withInference(InferenceParams other) {
    return new DeploymentPlan(
        token,
        permit2,
        governors,
        insurance,
        treasury,
        keys,
        pins,
        panel,
        unbondingDelayS,
        params,
        rate,
        court,
        oracles,
        funds,
        label,
        other,
        telemetry,
        minter);
  }
}
