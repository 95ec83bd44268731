package network.assay.oracle.node.canary;

import java.math.BigInteger;
import java.time.Duration;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.DeviceRegistration;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.service.Amounts;
import network.assay.oracle.node.bond.BondService;
import network.assay.oracle.node.error.OracleProblem;

/**
 * Funds a run of canaries, the test jobs for oracles. The wallet acts as the provider and also
 * funds the consumer. The budget limits the funds at risk, whatever the jobs' verdicts are.
 */
public final class CanaryWallet {
  private static final int JOBS = 2;
  private static final BigInteger BPS = BigInteger.valueOf(10_000);

  /** A reserve of one base unit per job, because each job's locked stake is rounded up. */
  private static final BigInteger ROUNDED = BigInteger.valueOf(JOBS);

  private static final Duration TRANSACTION_TIMEOUT = Duration.ofMinutes(3);

  private final AssayContracts contracts;
  private final TransactionSender sender;
  private final BigInteger price;
  private final BigInteger stake;
  private int steps;

  public CanaryWallet(AssayContracts contracts, TransactionSender sender, BigInteger budget) {
    this.contracts = contracts;
    this.sender = sender;
    this.price = price(budget, contracts.market().params());
    this.stake = budget.subtract(price.multiply(BigInteger.valueOf(JOBS)));
  }

  /**
   * Returns the highest job price at which the budget pays for both jobs and their locked stake,
   * even if the fraudulent job's stake is slashed.
   */
  static BigInteger price(BigInteger budget, MarketParams params) {
    long parts =
        JOBS * BPS.longValue() + params.lockBps() + Math.max(params.lockBps(), params.slashBps());
    BigInteger price = budget.subtract(ROUNDED).multiply(BPS).divide(BigInteger.valueOf(parts));
    if (price.signum() <= 0) {
      throw new OracleProblem(
          "The budget of " + Amounts.dollars(budget) + " is too small for a job.");
    }
    return price;
  }

  BigInteger price() {
    return price;
  }

  /** Stakes for the device, registers it, and sends the consumer the price of both jobs. */
  void prepare(CanaryJob.Parties parties, Bytes32 deviceClass, long untilS) {
    MoneyCalls money = contracts.money();
    Deployment at = contracts.deployment();
    Address wallet = sender.address();
    if (!contracts.settlement().claimable(wallet).isZero()) {
      send(contracts.settlement().claim(id(), wallet));
    }
    BigInteger missing = stake.subtract(money.freeStake(wallet)).max(BigInteger.ZERO);
    BigInteger pay = price.multiply(BigInteger.valueOf(JOBS));
    deposit(missing.add(pay).subtract(money.credit(wallet)));
    if (missing.signum() > 0) {
      send(money.addStake(id(), missing));
    }
    send(money.withdraw(id(), parties.consumer().address(), pay));
    DeviceRegistration registration =
        new DeviceRegistration(
            wallet,
            parties.device().address(),
            deviceClass,
            Keccak.hash(parties.device().address().toArray()),
            untilS);
    send(
        contracts
            .devices()
            .register(id(), registration, registration.sign(at.devicesDomain(), parties.device())));
  }

  private void deposit(BigInteger amount) {
    if (amount.signum() <= 0) {
      return;
    }
    MoneyCalls money = contracts.money();
    Address wallet = sender.address();
    Address vault = contracts.deployment().vault();
    if (money.tokenBalance(wallet).compareTo(amount) < 0) {
      throw new OracleProblem(
          "The wallet %s has %s, but needs %s."
              .formatted(
                  wallet, Amounts.dollars(money.tokenBalance(wallet)), Amounts.dollars(amount)));
    }
    if (money.allowance(wallet, vault).compareTo(amount) < 0) {
      send(money.approve(id(), vault, amount));
    }
    send(money.deposit(id(), amount));
  }

  /** Pays for the job and records the device's acceptance on chain, in one transaction. */
  void open(CanaryJob job, Secp256k1.PrivateKey consumer) {
    Deployment at = contracts.deployment();
    long until = job.order().orderDeadline();
    PaymentAuthorization authorization =
        PaymentAuthorization.forOrder(
            job.order(),
            job.accept().orderHash(),
            at.vault(),
            BigInteger.ZERO,
            BigInteger.valueOf(until));
    send(
        contracts
            .market()
            .openAccepted(
                id(),
                job.order(),
                new MarketCalls.Payment(0, until, authorization.sign(at.tokenDomain(), consumer)),
                job.offer(),
                job.accept().inputRoot(),
                job.acceptSignature()));
  }

  /** Returns the next local transaction id. Ids need to be unique only within one canary run. */
  private String id() {
    return "canary " + steps++;
  }

  private void send(TxIntent intent) {
    BondService.await(sender, intent, TRANSACTION_TIMEOUT);
  }
}
