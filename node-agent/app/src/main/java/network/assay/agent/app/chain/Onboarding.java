package network.assay.agent.app.chain;

import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import network.assay.agent.execute.PortException;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.DeviceCalls.Device;
import network.assay.contracts.client.assay.MoneyCalls.Stake;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.DeviceRegistration;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.service.Amounts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers a device and stakes for it. A restart with the same settings sends nothing. */
public final class Onboarding {
  private static final Logger LOG = LoggerFactory.getLogger(Onboarding.class);
  private static final Duration TRANSACTION_TIMEOUT = Duration.ofMinutes(2);
  private static final long REGISTRATION_VALID_S = 3_600;

  private final AssayContracts contracts;
  private final Address provider;
  private final Secp256k1.PrivateKey deviceKey;
  private final ChainTransactions transactions;

  public Onboarding(
      AssayContracts contracts,
      TransactionSender sender,
      Secp256k1.PrivateKey deviceKey,
      Address provider) {
    this.contracts = contracts;
    this.provider = provider;
    this.deviceKey = deviceKey;
    this.transactions = new ChainTransactions(sender, TRANSACTION_TIMEOUT);
  }

  /**
   * Registers the device unless it is already registered.
   *
   * @param descriptorHash the hash of the machine's description
   * @throws PortException if the device has another provider or class, or was deactivated
   */
  public void register(Bytes32 deviceClass, Bytes32 descriptorHash, long chainTimeS)
      throws PortException, InterruptedException {
    Address device = deviceKey.address();
    Device known = ContractsChain.read(() -> contracts.devices().device(device));
    if (!known.known()) {
      requireOwner("Registering the device", "");
      // Round the expiry to the hour, so that a restart builds the same transaction as one that may
      // still be pending.
      long expiry = (chainTimeS / REGISTRATION_VALID_S + 2) * REGISTRATION_VALID_S;
      DeviceRegistration registration =
          new DeviceRegistration(provider, device, deviceClass, descriptorHash, expiry);
      Signature possession = registration.sign(contracts.deployment().devicesDomain(), deviceKey);
      transactions.send(
          "register/" + device, id -> contracts.devices().register(id, registration, possession));
      LOG.info("device {} is registered for {}", device, provider);
      return;
    }
    if (!known.provider().equals(provider)) {
      throw new PortException(
          ("Device %s belongs to another provider, %s. Use that key instead of %s, or create"
                  + " a new device key.")
              .formatted(device, known.provider(), provider));
    }
    if (!known.active()) {
      throw new PortException(
          "Device "
              + device
              + " was deactivated permanently. Run assay agent init with a new --folder: docs/provide/agent.md#replace-a-device-key.");
    }
    if (!known.deviceClass().equals(deviceClass)) {
      throw new PortException(
          "Device %s is registered in class %s, but the configured class is %s."
              .formatted(device, known.deviceClass(), deviceClass));
    }
  }

  /**
   * Tops the stake up to {@code want} for a new device, or if the provider has raised the stake
   * setting. A restart alone does not replace unbonded or slashed stake. Call this before {@link
   * #register}.
   *
   * @throws PortException if the account has too few tokens
   */
  public void stake(BigInteger want, Path dataFolder) throws PortException, InterruptedException {
    StakeSetting setting = new StakeSetting(dataFolder);
    boolean isRequested =
        setting.last().filter(last -> want.compareTo(last) > 0).isPresent()
            || !ContractsChain.read(() -> contracts.devices().device(deviceKey.address())).known();
    topUp(want, isRequested && transactions.sendsAs(provider));
    setting.save(want);
  }

  private void topUp(BigInteger want, boolean isRequested)
      throws PortException, InterruptedException {
    Stake stake = ContractsChain.read(() -> contracts.money().stake(provider));
    BigInteger missing = want.subtract(stake.staked().subtract(stake.unbonding()));
    if (missing.signum() <= 0) {
      return;
    }
    if (!isRequested) {
      LOG.warn(
          "The stake is {} below the setting \"stake\". To add it, run assay stake add.",
          Amounts.dollars(missing));
      return;
    }
    ensureCredit(missing);
    transactions.send("stake", id -> contracts.money().addStake(id, missing));
    LOG.info(
        "Staked {} for {}, which now has a stake of {}.",
        Units.dollars(missing),
        provider,
        Units.dollars(want));
  }

  public Address provider() {
    return provider;
  }

  /** Throws if the agent does not have the provider's key, which the given action needs. */
  public void requireOwner(String action, String option) throws PortException {
    if (!transactions.sendsAs(provider)) {
      throw new PortException(
          "%s needs the provider's key. Run \"assay agent enroll --key FILE%s\" where you keep it."
              .formatted(action, option));
    }
  }

  /** Deposits from the wallet until the provider's vault credit is at least {@code amount}. */
  public void ensureCredit(BigInteger amount) throws PortException, InterruptedException {
    BigInteger credit = ContractsChain.read(() -> contracts.money().credit(provider));
    if (credit.compareTo(amount) < 0) {
      deposit(amount.subtract(credit));
    }
  }

  private void deposit(BigInteger amount) throws PortException, InterruptedException {
    BigInteger tokens = ContractsChain.read(() -> contracts.money().tokenBalance(provider));
    if (tokens.compareTo(amount) < 0) {
      throw new PortException(
          "Provider %s has too few tokens to stake: it has %s and needs %s of the token %s."
              .formatted(
                  provider,
                  Units.dollars(tokens),
                  Units.dollars(amount),
                  contracts.deployment().token()));
    }
    Address vault = contracts.deployment().vault();
    if (ContractsChain.read(() -> contracts.money().allowance(provider, vault)).compareTo(amount)
        < 0) {
      transactions.send("approve", id -> contracts.money().approve(id, vault, amount));
    }
    transactions.send("deposit", id -> contracts.money().deposit(id, amount));
  }
}
