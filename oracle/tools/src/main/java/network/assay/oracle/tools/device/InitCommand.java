package network.assay.oracle.tools.device;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import network.assay.contracts.client.assay.DeviceCalls;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.DeviceRegistration;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.Operation;
import network.assay.contracts.service.wallet.Vault;
import network.assay.contracts.service.wallet.WalletOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code assay device init}. */
@Command(
    name = "init",
    description = {
      "Create a device key, stake for it and register it with your wallet as its provider.",
      InitCommand.PUBLIC,
      "Run it again to continue after an interruption, or to change the network's address."
    })
final class InitCommand implements Callable<Integer> {
  static final String PUBLIC =
      "Everything that this device sends is public and linked to your wallet, including positions.";

  private static final long REGISTRATION_VALID_S = 3_600;

  @Option(
      names = "--class",
      paramLabel = "NAME",
      description =
          "A class that the network has published, such as weather or measured-bandwidth. Default: that of the device in --dir.")
  private @Nullable String givenClass;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--stake",
      paramLabel = "DOLLARS",
      description = "Stake to add for a new device. Default: what its class requires.")
  private @Nullable String stake;

  @Mixin private DeviceFolder folder = new DeviceFolder();

  @Mixin private WalletOptions wallet = new WalletOptions();

  record Registered(
      Address device, Address provider, String deviceClass, String folder, boolean created) {}

  @Override
  public Integer call() throws IOException {
    register(deviceClass ->
        deviceClass.isMeasured()
            ? "Let the oracles measure it with: assay device join --dir " + folder.path()
            : "Send its readings with: assay device send --dir %s --follow FILE"
                .formatted(folder.path()));
    return 0;
  }

  DeviceFolder folder() {
    return folder;
  }

  WalletOptions wallet() {
    return wallet;
  }

  private String className() throws IOException {
    if (givenClass == null && !folder.exists()) {
      throw new CommandLine.ParameterException(
          spec.commandLine(),
          "Missing required option: '--class=NAME'. There is no device in %s yet."
              .formatted(folder.path()));
    }
    return givenClass == null ? folder.deviceClass().name() : givenClass;
  }

  /** The named class, from the device's folder if that exists. */
  DeviceClass deviceClass() throws IOException {
    String className = className();
    DeviceClass found =
        folder.exists()
            ? folder.deviceClass()
            : wallet.read(chain -> publishedClass(chain, className));
    if (!found.name().equals(className)) {
      throw new ConfigProblem(
          "The device in %s has the class %s. Name a new folder with --dir."
              .formatted(folder.path(), found.name()));
    }
    return found;
  }

  /** Registers the device, and ends its output with the user's next step. */
  void register(Function<DeviceClass, String> nextStep) throws IOException {
    String className = className();
    NetworkDescription network = wallet.requireDescription();
    Optional<BigInteger> amount = Optional.ofNullable(stake).map(Amounts::parseDollars);
    DeviceClass deviceClass = wallet.read(chain -> publishedClass(chain, className));
    wallet.progress(deviceClass.isMeasured() ? JoinCommand.PUBLIC : PUBLIC);
    Files.createDirectories(folder.path());
    Secp256k1.PrivateKey key = KeyFiles.loadOrGenerate(folder.keyFile(), Optional.empty());
    wallet.run(
        "device init " + key.address(),
        operation -> {
          BigInteger toStake = amount.orElse(BigInteger.valueOf(deviceClass.stakeMicros()));
          boolean created = registerOnChain(operation, key, deviceClass, toStake);
          save(operation.chain(), key.address(), deviceClass, network);
          String path = folder.path().toString();
          return result(
              new Registered(key.address(), operation.account(), className, path, created),
              nextStep.apply(deviceClass));
        });
  }

  private static DeviceClass publishedClass(Chain chain, String className) {
    ReportCalls reports = DeviceFolder.reports(chain.contracts());
    List<DeviceClass> published = reports.classes(reports.schedule().hourAt(chain.nowS()));
    return published.stream()
        .filter(each -> each.name().equals(className))
        .findFirst()
        .orElseThrow(() ->
            new ConfigProblem(
                "This network has no device class \"%s\". Its classes are %s."
                    .formatted(className, published.stream().map(DeviceClass::name).toList())));
  }

  /** Returns false if the device was registered already. */
  private static boolean registerOnChain(
      Operation operation, Secp256k1.PrivateKey key, DeviceClass deviceClass, BigInteger amount) {
    Chain chain = operation.chain();
    DeviceCalls devices = chain.contracts().devices();
    DeviceCalls.Device known = devices.device(key.address());
    if (known.known()) {
      requireUsable(known, operation.account(), deviceClass);
      return false;
    }
    if (amount.signum() > 0 && !operation.isDone("stake")) {
      new Vault(operation).ensureCredit(amount);
      String text = "Staking " + Amounts.dollars(amount) + ".";
      operation.send("stake", text, id -> chain.money().addStake(id, amount));
    }
    DeviceRegistration registration =
        new DeviceRegistration(
            operation.account(),
            key.address(),
            deviceClass.id(),
            deviceClass.fileHash(),
            chain.nowS() + REGISTRATION_VALID_S);
    Signature proof = registration.sign(chain.deployment().devicesDomain(), key);
    operation.send(
        "register", "Registering the device.", id -> devices.register(id, registration, proof));
    return true;
  }

  private static void requireUsable(
      DeviceCalls.Device known, Address provider, DeviceClass deviceClass) {
    String problem = "";
    if (!known.provider().equals(provider)) {
      problem = "belongs to the provider " + known.provider();
    } else if (!known.active()) {
      problem = "was deactivated";
    } else if (!known.deviceClass().equals(deviceClass.id())) {
      problem = "is registered in another class than " + deviceClass.name();
    }
    if (!problem.isEmpty()) {
      throw new ConfigProblem(
          "The device in this folder " + problem + ". Name a new folder with --dir.");
    }
  }

  private void save(
      Chain chain, Address device, DeviceClass deviceClass, NetworkDescription network) {
    Schedule schedule = DeviceFolder.reports(chain.contracts()).schedule();
    try {
      folder.save(deviceClass);
      folder.save(
          new DeviceFolder.Settings(
              device,
              schedule.slotS(),
              schedule.hourS(),
              wallet.ownRpc(),
              network,
              folder.exists() ? folder.settings().refuseDoubts() : Optional.of(true),
              Optional.of(FollowedNetwork.addressOf(wallet.requireAddress(), network))));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write to " + folder.path() + ": " + e, e);
    }
  }

  private static WalletOptions.Result result(Registered it, String nextStep) {
    return new WalletOptions.Result(
        it,
        """
        device    %s%s
        class     %s
        provider  %s
        %s\
        """
            .formatted(
                it.device(),
                it.created() ? "" : " (registered before)",
                it.deviceClass(),
                it.provider(),
                nextStep));
  }
}
