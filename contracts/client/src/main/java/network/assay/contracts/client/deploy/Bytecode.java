package network.assay.contracts.client.deploy;

import java.util.LinkedHashMap;
import java.util.Map;
import network.assay.contracts.bindings.AccessManager;
import network.assay.contracts.bindings.AnswerRouter;
import network.assay.contracts.bindings.AnswerRouterV2;
import network.assay.contracts.bindings.CallbackRouter;
import network.assay.contracts.bindings.DepositAddress;
import network.assay.contracts.bindings.DepositFactory;
import network.assay.contracts.bindings.DeviceRegistry;
import network.assay.contracts.bindings.DisputeCourt;
import network.assay.contracts.bindings.FeeRouter;
import network.assay.contracts.bindings.Governance;
import network.assay.contracts.bindings.Guardian;
import network.assay.contracts.bindings.InferenceClearing;
import network.assay.contracts.bindings.InferenceMarket;
import network.assay.contracts.bindings.InsurancePool;
import network.assay.contracts.bindings.JobExits;
import network.assay.contracts.bindings.JobMarket;
import network.assay.contracts.bindings.Lens;
import network.assay.contracts.bindings.ModelCatalog;
import network.assay.contracts.bindings.ModelRegistry;
import network.assay.contracts.bindings.NetworkReports;
import network.assay.contracts.bindings.OpeningDemands;
import network.assay.contracts.bindings.OracleCommittee;
import network.assay.contracts.bindings.OracleStake;
import network.assay.contracts.bindings.PanelDraw;
import network.assay.contracts.bindings.RateExits;
import network.assay.contracts.bindings.RateMarket;
import network.assay.contracts.bindings.ReportFeed;
import network.assay.contracts.bindings.RewardDistributor;
import network.assay.contracts.bindings.Settlement;
import network.assay.contracts.bindings.SignedWithdrawals;
import network.assay.contracts.bindings.SponsorDistributor;
import network.assay.contracts.bindings.SponsorPool;
import network.assay.contracts.bindings.StakeManager;
import network.assay.contracts.bindings.TeamDollar;
import network.assay.contracts.bindings.TestDollar;
import network.assay.contracts.bindings.TimelockController;
import network.assay.contracts.bindings.TokenVault;
import network.assay.contracts.protocol.Bytes32;

/** Init code of every contract of a deployment, without its arguments. */
public final class Bytecode {
  static final Map<String, String> ALL = all();

  /**
   * The hash of all init code in release 0.6.0, on which every contract address depends. It is a
   * constant so that later changes to TeamDollar leave the addresses unchanged. BytecodeTest fails
   * if any other contract changes.
   */
  static final Bytes32 HASH =
      Bytes32.fromHex("0x64c0a43df3d5b20a04797428d849aed00cc9610876f78c66d6940df1c2ba9bb0");

  private Bytecode() {}

  public static String of(String contract) {
    String binary = ALL.get(contract);
    if (binary == null) {
      throw new IllegalArgumentException("no bytecode of " + contract + " in Bytecode.all");
    }
    return CreationAddresses.prefixed(binary);
  }

  private static Map<String, String> all() {
    Map<String, String> all = new LinkedHashMap<>();
    all.put("TestDollar", TestDollar.BINARY);
    all.put("TeamDollar", TeamDollar.BINARY);
    all.put("DeviceRegistry", DeviceRegistry.BINARY);
    all.put("OracleCommittee", OracleCommittee.BINARY);
    all.put("TokenVault", TokenVault.BINARY);
    all.put("StakeManager", StakeManager.BINARY);
    all.put("JobMarket", JobMarket.BINARY);
    all.put("JobExits", JobExits.BINARY);
    all.put("Settlement", Settlement.BINARY);
    all.put("RateMarket", RateMarket.BINARY);
    all.put("RateExits", RateExits.BINARY);
    all.put("DisputeCourt", DisputeCourt.BINARY);
    all.put("OpeningDemands", OpeningDemands.BINARY);
    all.put("OracleStake", OracleStake.BINARY);
    all.put("PanelDraw", PanelDraw.BINARY);
    all.put("DepositFactory", DepositFactory.BINARY);
    all.put("DepositAddress", DepositAddress.BINARY);
    all.put("FeeRouter", FeeRouter.BINARY);
    all.put("InsurancePool", InsurancePool.BINARY);
    all.put("RewardDistributor", RewardDistributor.BINARY);
    all.put("ModelRegistry", ModelRegistry.BINARY);
    all.put("ModelCatalog", ModelCatalog.BINARY);
    all.put("InferenceMarket", InferenceMarket.BINARY);
    all.put("InferenceClearing", InferenceClearing.BINARY);
    all.put("CallbackRouter", CallbackRouter.BINARY);
    all.put("Lens", Lens.BINARY);
    all.put("Governance", Governance.BINARY);
    all.put("AccessManager", AccessManager.BINARY);
    all.put("TimelockController", TimelockController.BINARY);
    all.put("Guardian", Guardian.BINARY);
    all.put("NetworkReports", NetworkReports.BINARY);
    all.put("ReportFeed", ReportFeed.BINARY);
    all.put("SponsorPool", SponsorPool.BINARY);
    all.put("SponsorDistributor", SponsorDistributor.BINARY);
    all.put("AnswerRouter", AnswerRouter.BINARY);
    all.put("AnswerRouterV2", AnswerRouterV2.BINARY);
    all.put("SignedWithdrawals", SignedWithdrawals.BINARY);
    return all;
  }
}
