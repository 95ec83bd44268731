package network.assay.testchain.devnet;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.assay.GovernanceCalls;
import network.assay.contracts.client.assay.ModelCalls;
import network.assay.contracts.client.governance.ModelDrafts;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.send.TxOutcome;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.replay.ModelId;
import network.assay.oracle.replay.ModelRegistry;
import network.assay.oracle.verify.work.Band;

/**
 * Lists this build's models in the network's registry through governance proposals, which wait in
 * the timelock as they would in production.
 */
final class ModelListing {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final AssayContracts contracts;
  private final TransactionSender sender;
  private final List<Proposal> proposals = new ArrayList<>();

  private final AtomicInteger tries = new AtomicInteger();

  private record Proposal(TxIntent call, Bytes32 salt) {}

  ModelListing(AssayContracts contracts, TransactionSender sender) {
    this.contracts = contracts;
    this.sender = sender;
  }

  /** Returns the transactions that propose all models and start the timelock. */
  List<TxIntent> propose() {
    List<TxIntent> intents = new ArrayList<>();
    GovernanceCalls governance = contracts.governance();
    long delayS = governance.timelockDelayS();
    for (ModelId model : ModelRegistry.available()) {
      Optional<Band> band = Band.of(model.precision());
      if (band.isPresent()) {
        String name = "list " + model.name();
        TxIntent call = contracts.models().register(name, terms(model, band.get()));
        Bytes32 salt = Keccak.hashUtf8(name);
        proposals.add(new Proposal(call, salt));
        intents.add(governance.propose("propose to " + name, call, salt, delayS));
      }
    }
    return intents;
  }

  static ModelCalls.Terms terms(ModelId model, Band band) {
    return new ModelCalls.Terms(
        Keccak.hashUtf8(model.name()),
        Bytes32.fromHex("0x" + model.weightsSha256()),
        Bytes32.fromHex("0x" + model.tokenizerSha256()),
        model.precision(),
        ModelCalls.ppb(band.accepted()),
        (int) Band.MARGIN);
  }

  /** Executes the proposals as soon as the timelock allows. */
  void carryOut() {
    List<Callable<Boolean>> tasks = new ArrayList<>();
    proposals.forEach(each -> tasks.add(() -> Waiting.within(LIMIT, () -> tryToCarryOut(each))));
    if (Parallel.all(tasks).contains(false)) {
      throw new DevnetException("no model was listed within " + LIMIT.toSeconds() + " s");
    }
  }

  /**
   * Lists an already registered model through a governance proposal, and waits until the proposal
   * has been executed.
   */
  void adopt(Bytes32 model) {
    GovernanceCalls governance = contracts.governance();
    for (ContractCall call : new ModelDrafts(contracts).list(List.of(model.hex())).calls()) {
      Bytes32 salt = Keccak.hashUtf8(call.data());
      Proposal proposal =
          new Proposal(TxIntent.call("adopt " + salt, call.target(), call.data()), salt);
      var _ =
          sent(
              governance.propose(
                  "propose " + salt, proposal.call(), salt, governance.timelockDelayS()));
      if (!Waiting.within(LIMIT, () -> tryToCarryOut(proposal))) {
        throw new DevnetException(
            "The governor did not list the model within " + LIMIT.toSeconds() + " s.");
      }
    }
  }

  /** Tries to execute a proposal. Returns false while the timelock's delay has not passed. */
  private boolean tryToCarryOut(Proposal proposal) {
    String id = proposal.call().id() + "/" + tries.getAndIncrement();
    return sent(contracts.governance().carryOut(id, proposal.call(), proposal.salt()))
        instanceof TxOutcome.Included;
  }

  private TxOutcome sent(TxIntent intent) {
    try {
      return sender.submit(intent).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DevnetException("interrupted while models were listed", e);
    } catch (ExecutionException | TimeoutException e) {
      throw new DevnetException("models could not be listed: " + e.getMessage(), e);
    }
  }
}
