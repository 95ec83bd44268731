package network.assay.oracle.tools.device;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.MeasuredField;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.measure.OpenableFile;
import network.assay.contracts.service.measure.OracleConnections;
import network.assay.contracts.service.measure.Responder;
import network.assay.contracts.service.measure.SponsoredFiles;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.WalletOptions;
import network.assay.oracle.tools.storage.FileKeeper;
import network.assay.oracle.tools.storage.KeeperOptions;
import network.assay.oracle.tools.storage.StorageCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code assay device join}. In a test or a demo, interrupting its thread stops it. */
@Command(
    name = "join",
    description = {
      "Let the oracles measure this machine, for the class measured-bandwidth or measured-storage.",
      "The first run registers it as assay device init does. Later runs need only --dir, and no wallet. It needs no open port, and runs until you stop it.",
      JoinCommand.PUBLIC
    })
final class JoinCommand implements Callable<Integer> {
  static final String PUBLIC =
      "The results are public and linked to your wallet, and reveal the subnet of this machine's IP address.";

  /** Oracles that have not seen the registration would refuse the first connection. */
  private static final Duration REGISTRATION_LAG = Duration.ofSeconds(5);

  @Mixin private InitCommand init = new InitCommand();
  @Mixin private KeeperOptions keeping = new KeeperOptions();

  @Override
  public Integer call() throws IOException {
    KeeperOptions.Terms _ = keeping.terms(); // A bad option is refused before anything is staked.
    DeviceClass deviceClass = init.deviceClass();
    if (!deviceClass.isMeasured()) {
      throw new ConfigProblem(
          "The oracles measure nothing in the class %s. Use assay device init and assay device send."
              .formatted(deviceClass.name()));
    }

    if (!init.folder().exists()) {
      init.register(_ -> "See its scores with: assay device explain --dir " + init.folder().path());
      LockSupport.parkNanos(REGISTRATION_LAG.toNanos());
    }
    DeviceFolder.Settings settings = init.folder().settings();
    try (FollowedNetwork network = init.folder().follow(settings.rpc(), init.wallet()::progress)) {
      if (deviceClass.measures(MeasuredField.Quantity.FILES)) {
        keepFiles(
            settings,
            network,
            deviceClass,
            keeping.remembered(init.folder().path().resolve("storage.json")));
      } else {
        answerTests(settings, network);
      }
    }
    return 0;
  }

  private void answerTests(DeviceFolder.Settings settings, FollowedNetwork network) {
    try (var _ = connect(settings, network, Map.of())) {
      Thread.sleep(Long.MAX_VALUE);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void keepFiles(
      DeviceFolder.Settings settings,
      FollowedNetwork network,
      DeviceClass deviceClass,
      KeeperOptions.Terms terms)
      throws IOException {
    try (RpcEndpoints rpc = settings.openRpc()) {
      Chain chain = new Chain(rpc, settings.network().deployment(), Optional.empty());
      Address provider = chain.contracts().devices().device(settings.device()).provider();
      var holder =
          new FileKeeper.Holder(KeySigner.of(init.folder().key()), provider, deviceClass.name());
      var keeper =
          new FileKeeper(
              init.folder().path().resolve("files"), holder, terms, init.wallet()::progress);
      var files = new SponsoredFiles(RewardCalls.of(chain.contracts()).orElseThrow());
      // An echo that is answered before the copies are known would cost the hour's reward.
      files.refresh();
      keeper.review(files.all(), chain.nowS());
      try (var _ = connect(settings, network, keeper.held())) {
        boolean isBusy = false;
        while (isBusy || StorageCommand.pause(settings.schedule())) {
          isBusy = update(keeper, files, network.current(), chain);
        }
      }
    }
  }

  private boolean update(
      FileKeeper keeper, SponsoredFiles files, NetworkDescription network, Chain chain) {
    try {
      files.refresh();
      keeper.review(files.all(), chain.nowS());
      return keeper.download(files.all(), network, chain);
    } catch (RpcException | IOException e) {
      init.wallet().progress("Cannot look for new files: " + e.getMessage());
      return false;
    }
  }

  private OracleConnections connect(
      DeviceFolder.Settings settings, FollowedNetwork network, Map<Long, OpenableFile> files) {
    Responder responder =
        Responder.ofDevice(
            settings.schedule(), settings.domain(), KeySigner.of(init.folder().key()), files);
    return new OracleConnections(
        settings.schedule(),
        () -> OracleConnections.urlsOf(network.current()),
        responder,
        status -> init.wallet().print(new WalletOptions.Result(status, status.describe())));
  }
}
