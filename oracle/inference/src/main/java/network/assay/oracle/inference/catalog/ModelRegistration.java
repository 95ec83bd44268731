package network.assay.oracle.inference.catalog;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ModelCalls;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TransactionSender.Status.Phase;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.send.TxOutcome;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.manifest.ModelException;

/**
 * Lists a manifest on chain: pays the registry's deposit from the sender's wallet, registers the
 * model and publishes the manifest. Each step follows from the chain's state, so a repeated or
 * interrupted registration pays once.
 */
public final class ModelRegistration {
  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final int STEPS_MAX = 8;

  /** The registry's limit. Audits use the manifest's bands, not the registry's copy. */
  private static final long BAND_PPB_MAX = 100_000_000;

  private final AssayContracts contracts;
  private final TransactionSender sender;
  private final ModelCatalog catalog;

  /** The sender must be started. */
  public ModelRegistration(AssayContracts contracts, TransactionSender sender) {
    this.contracts = contracts;
    this.sender = sender;
    this.catalog = new ModelCatalog(contracts);
  }

  /** The registry's deposit for this sender, in token base units. */
  public BigInteger deposit() {
    ModelCalls registry = contracts.models();
    return registry.governor().equals(sender.address()) ? BigInteger.ZERO : registry.bond();
  }

  /** Whether the sender's credit and wallet together cover the deposit. */
  public boolean hasDeposit() {
    return funds().compareTo(deposit()) >= 0;
  }

  /** Fails with the amounts unless {@link #hasDeposit}. */
  public void requireDeposit() {
    if (!hasDeposit()) {
      throw new ModelException(
          "Registering a model takes a deposit of %s, but the wallet %s has %s."
              .formatted(Units.dollars(deposit()), sender.address(), Units.dollars(funds())));
    }
  }

  private BigInteger funds() {
    return contracts
        .money()
        .credit(sender.address())
        .add(contracts.money().tokenBalance(sender.address()));
  }

  /**
   * Whether a model of this name is published, or this wallet has registered one whose manifest is
   * not published yet.
   */
  public boolean isRegistered(String name) {
    return catalog.published().stream().anyMatch(model -> model.manifest().name().equals(name))
        || !contracts.models().versions(sender.address(), Keccak.hashUtf8(name)).isEmpty();
  }

  /** Returns once the model is listed. Sends nothing if anyone has listed this manifest already. */
  public ListedModel register(Manifest manifest, Consumer<String> progress) {
    Bytes32 id = ManifestJson.id(ManifestJson.parse(ManifestJson.write(manifest)));
    return register(
        manifest.name(),
        terms(manifest),
        ManifestJson.write(manifest),
        () -> catalog.find(id.hex()),
        progress);
  }

  /** The same for a program. */
  public void register(ProgramManifest program, Consumer<String> progress) {
    if (ProgramCatalog.revoked(contracts).contains(program.id())) {
      throw new ModelException(
          "The governor has revoked this program, so no provider would run it.");
    }
    var terms =
        new ModelCalls.Terms(
            Keccak.hashUtf8(program.name()),
            program.hash(),
            program.hash(),
            ProgramManifest.PROFILE,
            1,
            1);
    var _ =
        register(
            program.name(),
            terms,
            program.toBytes(),
            () -> ProgramCatalog.listed(contracts).stream().filter(program::equals).findAny(),
            progress);
  }

  private <T> T register(
      String name,
      ModelCalls.Terms terms,
      byte[] manifest,
      Supplier<Optional<T>> find,
      Consumer<String> progress) {
    Bytes32 id = terms.id();
    int number = 0;
    while (awaitEarlier(intentId(id, number))) {
      number++;
    }
    for (int step = 0; step < STEPS_MAX; step++) {
      Optional<T> listed = find.get();
      if (listed.isPresent()) {
        return listed.get();
      }
      send(nextStep(intentId(id, number + step), name, terms, manifest, progress));
    }
    throw new ModelException(
        "The chain does not show the model after its registration. Try again.");
  }

  private static String intentId(Bytes32 model, int number) {
    return "model/" + model.hex() + "/" + number;
  }

  /**
   * Waits for a transaction of an earlier run. Returns false if the journal has none by this id.
   */
  private boolean awaitEarlier(String intentId) {
    long deadlineNs = System.nanoTime() + STEP_TIMEOUT.toNanos();
    while (sender
        .status(intentId)
        .filter(status -> status.phase() == Phase.QUEUED || status.phase() == Phase.SENT)
        .isPresent()) {
      if (System.nanoTime() - deadlineNs > 0 || Thread.currentThread().isInterrupted()) {
        throw unconfirmed();
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    return sender.status(intentId).isPresent();
  }

  private TxIntent nextStep(
      String intentId,
      String name,
      ModelCalls.Terms terms,
      byte[] manifest,
      Consumer<String> progress) {
    Address wallet = sender.address();
    Bytes32 id = terms.id();
    if (catalog.published().stream().anyMatch(model -> model.id().equals(id))) {
      throw revoked(id);
    }
    Optional<ModelCalls.Entry> entry = contracts.models().find(wallet, id);
    if (entry.isPresent()) {
      if (entry.get().revoked()) {
        throw revoked(id);
      }
      progress.accept("Publishing the manifest");
      return contracts.catalog().publish(intentId, wallet, id, manifest);
    }
    BigInteger missing = deposit().subtract(contracts.money().credit(wallet));
    if (missing.signum() <= 0) {
      progress.accept("Registering " + name);
      return contracts.models().register(intentId, terms);
    }
    requireDeposit();
    Address vault = contracts.deployment().vault();
    if (contracts.money().allowance(wallet, vault).compareTo(missing) < 0) {
      return contracts.money().approve(intentId, vault, missing);
    }
    progress.accept("Paying " + Units.dollars(missing) + " for the registry's deposit");
    return contracts.money().deposit(intentId, missing);
  }

  /** The ModelRegistry's entry for a manifest. */
  public static ModelCalls.Terms terms(Manifest manifest) {
    return new ModelCalls.Terms(
        Keccak.hashUtf8(manifest.name()),
        ManifestJson.hash(manifest),
        ManifestJson.tokenizerHash(manifest),
        manifest.precision(),
        Math.clamp(
            ModelCalls.ppb(manifest.bands().getOrDefault(Manifest.DISTANCE, 0.0)), 1, BAND_PPB_MAX),
        1);
  }

  private void send(TxIntent intent) {
    try {
      var _ =
          sender.submit(intent).get(STEP_TIMEOUT.toSeconds(), TimeUnit.SECONDS).requireIncluded();
    } catch (TxOutcome.TxFailed | ExecutionException e) {
      throw new ModelException("The registration failed: " + e.getMessage(), e);
    } catch (TimeoutException e) {
      throw unconfirmed();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw unconfirmed();
    }
  }

  private static ModelException revoked(Bytes32 id) {
    return new ModelException("The governor has revoked the model " + id + ".");
  }

  private ModelException unconfirmed() {
    return new ModelException(
        "A transaction is not confirmed yet ("
            + sender.health().reason()
            + "). Run the command again to continue.");
  }
}
