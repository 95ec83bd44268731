package network.assay.contracts.client.assay;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;

/**
 * What to deploy.
 *
 * @param token the stablecoin; empty deploys the worthless test dollar
 * @param permit2 Uniswap's Permit2 on this chain; zero: no payments by it
 * @param governors who decides what, and how long it waits
 * @param insurance the account that gets what a slash leaves over; zero: the insurance pool
 * @param treasury the account that gets its share of fees; zero: the governor, the access manager
 * @param keys the first committee's signing addresses, 3f+1
 * @param pins SHA-256 of their TLS keys, by index
 * @param panel who judges appeals where no panel can be drawn, at most 31; none: nobody
 * @param unbondingDelayS how long stake stays slashable after its owner asked for it
 * @param label part of every address: another label deploys the same plan a second time
 * @param minter the only account that mints the test dollar; empty: anyone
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

  /** A plan whose test dollar anyone can mint. */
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

  /** A plan with the default telemetry. */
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

  /** A plan with the default parameters of the inference market. */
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
   * For development chains: one account in every governing role, windows of seconds, no panel.
   *
   * @param account proposes, rotates, stops new jobs, attests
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

  /** The same plan with other parameters of the two job markets. */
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

  /** The same plan with another named panel and court. */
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

  /** The same plan with other fees and rewards. */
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

  /** The same plan with another telemetry schedule or other classes. */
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
