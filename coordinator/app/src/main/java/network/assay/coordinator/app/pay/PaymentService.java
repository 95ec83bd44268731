package network.assay.coordinator.app.pay;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.coordinator.app.problem.RefusedException.conflict;
import static network.assay.coordinator.app.problem.RefusedException.malformed;

import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.governance.internal.Pauses;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.GasAllowance.Relay;
import network.assay.coordinator.app.chain.PaymentCalls;
import network.assay.coordinator.app.orders.Deposits;
import network.assay.coordinator.app.orders.QuoteService;
import network.assay.coordinator.app.store.Call;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.app.store.Payments;
import network.assay.coordinator.app.store.Payments.Payment;
import network.assay.coordinator.app.store.Payments.State;
import network.assay.coordinator.match.HardwareAsk;
import network.assay.coordinator.pay.ExactPayment;
import network.assay.coordinator.pay.Fault;
import network.assay.coordinator.pay.ForwardingAddress;
import network.assay.coordinator.pay.PaymentPayload;
import network.assay.coordinator.pay.Requirements;
import network.assay.coordinator.pay.UptoPayment;
import network.assay.coordinator.pay.WalletPayment;

/**
 * Sells one job for one payment, scheme {@code exact} or {@code upto}. Each price names an address
 * of its own, made from the Order that it buys: what is paid there can go into that Order's escrow
 * or back to the payer, and nowhere else. Nothing is kept before somebody pays; the Order comes
 * back with the payment. By {@code upto} a maximum is signed for, and the price of the device that
 * is free by then moves (decision 0024).
 */
public final class PaymentService {
  private static final BigInteger ANY_PRICE = BigInteger.ONE.shiftLeft(96).subtract(BigInteger.ONE);

  /** Until the market must have the order, chain seconds; then its money may go back. */
  private static final long ORDER_S = ForwardedPayments.REFUNDABLE_S;

  /** How long a client's signature holds: less, so that the order can still be opened. */
  private static final long SIGNED_S = ForwardedPayments.SIGNATURE_S;

  /** The most that a job may cost by {@code upto}, in prices of the cheapest device now. */
  private static final BigInteger HEADROOM = BigInteger.TWO;

  /** Its place among an Order's members. */
  private static final int RESULT_KEY = 16;

  private final Database database;
  private final Chain chain;
  private final PaymentCalls calls;
  private final QuoteService quotes;
  private final ForwardedPayments forwarded;
  private final Bytes32 secret;
  private final LongSupplier clockMs;
  private final Runnable wake;
  private final SecureRandom random = new SecureRandom();

  /**
   * @param secret from which each order's one-time result key is made, the same in every
   *     coordinator of a database
   * @param wake called when a transaction is owed
   */
  public PaymentService(
      Database database,
      Chain chain,
      PaymentCalls calls,
      QuoteService quotes,
      Bytes32 secret,
      LongSupplier clockMs,
      Runnable wake) {
    this.database = database;
    this.chain = chain;
    this.calls = calls;
    this.quotes = quotes;
    this.forwarded = new ForwardedPayments(chain, database.jdbc());
    this.secret = secret;
    this.clockMs = clockMs;
    this.wake = wake;
  }

  /**
   * The price of this work now, and where this payer pays it; then, where the chain has x402's
   * proxy, the maximum that he may sign for instead.
   *
   * @param payer zero if the client did not name its wallet; any wallet can then pay the exact
   *     price
   * @param holder who asks, for what one may keep: where he calls from
   * @throws network.assay.coordinator.app.problem.RefusedException NO_OFFER where nobody would do
   *     it
   */
  public List<Requirements> prices(Address payer, Work work, String holder) {
    chain.requireUnpaused(Pauses.Market.JOBS);
    QuoteService.Quoted quoted = quotes.quote(ask(work, ANY_PRICE), holder);
    BigInteger price = quoted.order().amount();
    Requirements exact = terms(ExactPayment.SCHEME, payer, work, quoted, price);
    if (payer.isZero() || !takesMaximum()) {
      return List.of(exact);
    }
    BigInteger most = price.multiply(HEADROOM).min(ANY_PRICE);
    return List.of(exact, terms(UptoPayment.SCHEME, payer, work, quoted, most));
  }

  /** Whether the chain has what moves a part of a maximum. */
  boolean takesMaximum() {
    return chain.hasCode(UptoPayment.PROXY) && chain.hasCode(UptoPayment.PERMIT2);
  }

  private static QuoteService.Ask ask(Work work, BigInteger priceMax) {
    return new QuoteService.Ask(
        work.spec(), work.grade(), Bytes32.ZERO, HardwareAsk.ANY, 0, priceMax, Optional.empty());
  }

  private Requirements terms(
      String scheme, Address payer, Work work, QuoteService.Quoted quoted, BigInteger amount) {
    Order keyless = order(payer, quoted, amount);
    Order order =
        withResultKey(
            keyless,
            work.resultKey().orElseGet(() -> ResultSealing.publicKey(resultSecret(keyless))));
    Requirements want = want(order, scheme);
    SortedMap<String, String> extra = new TreeMap<>(want.extra());
    extra.put(Requirements.FLOW, Requirements.UPFRONT);
    extra.put("name", chain.deployment().tokenName());
    extra.put("version", chain.deployment().tokenVersion());
    extra.put("order", Hex.encode(order.words()));
    extra.put("quote", quoted.digest().hex());
    extra.put("mac", mac(order).hex());
    return new Requirements(
        scheme,
        want.network(),
        want.amount(),
        want.asset(),
        want.payTo(),
        want.maxTimeoutSeconds(),
        extra);
  }

  /**
   * @param amount the order's, and the most that its device may ask
   */
  private Order order(Address payer, QuoteService.Quoted quoted, BigInteger amount) {
    Order q = quoted.order();
    return new Order(
        payer,
        q.specHash(),
        q.offerHash(),
        q.matcher(),
        q.deviceClass(),
        q.regions(),
        q.grade(),
        PaymentMethods.DEPOSIT,
        amount,
        amount,
        q.feeBpsMax(),
        q.attemptsMax(),
        Math.min(q.orderDeadline(), quoted.nowS() + ORDER_S),
        q.acceptWindowS(),
        q.runWindowS(),
        q.reportWindowS(),
        Bytes32.ZERO,
        Address.ZERO,
        0,
        random.nextLong(Long.MAX_VALUE));
  }

  /** Shows that a price that comes back is one of ours, unchanged. */
  private Bytes32 mac(Order order) {
    return Keccak.hash(secret.toArray(), order.words(), "price".getBytes(UTF_8));
  }

  /** The order's result key, if the coordinator holds it instead of the payer. */
  public Optional<Bytes32> heldSecret(Order order) {
    return Optional.of(order)
        .filter(_ -> order.lane() == PaymentMethods.DEPOSIT)
        .map(this::resultSecret)
        .filter(key -> ResultSealing.publicKey(key).equals(order.resultKey()));
  }

  /** The one-time key that opens this order's result, made from all else that the order says. */
  private Bytes32 resultSecret(Order order) {
    return Keccak.hash(secret.toArray(), withResultKey(order, Bytes32.ZERO).words());
  }

  private static Order withResultKey(Order order, Bytes32 key) {
    byte[] words = order.words();
    System.arraycopy(key.toArray(), 0, words, RESULT_KEY * Bytes32.SIZE, Bytes32.SIZE);
    return Order.fromWords(words);
  }

  private static Order withConsumer(Order order, Address consumer) {
    Map<String, String> members = new HashMap<>(order.toText());
    members.put("consumer", consumer.hex());
    return Order.fromWords(Order.TYPE.wordsFromText(members));
  }

  /** An order that was quoted for an unknown payer becomes that of the wallet that signed. */
  private Order paidBy(Order quoted, PaymentPayload paid) {
    if (!quoted.consumer().isZero() || !paid.accepted().scheme().equals(ExactPayment.SCHEME)) {
      return quoted;
    }
    Order order = withConsumer(quoted, ExactPayment.of(paid).payer());
    return heldSecret(quoted).isPresent()
        ? withResultKey(order, ResultSealing.publicKey(resultSecret(order)))
        : order;
  }

  private ForwardingAddress forwarding(Order order) {
    return new ForwardingAddress(
        secret, hash(withResultKey(withConsumer(order, Address.ZERO), Bytes32.ZERO)));
  }

  /**
   * The transfer to the order's deposit address, if its payment waits at its forwarding address.
   */
  Optional<Call> onward(Order order) {
    return forwarded
        .onward(purchase(order), chain.deployment().tokenDomain(), payTo(order))
        .map(transfer -> call(transfer, order.amount()));
  }

  private ForwardedPayments.Purchase purchase(Order order) {
    return new ForwardedPayments.Purchase(
        hash(order), forwarding(order), order.consumer(), order.amount(), order.orderDeadline());
  }

  private Address payTo(Order order) {
    return order.consumer().isZero()
        ? forwarding(order).address()
        : Deposits.of(chain.deployment(), order, hash(order), order.orderDeadline());
  }

  Bytes32 hash(Order order) {
    return order.digest(chain.deployment().marketDomain());
  }

  /**
   * Takes a payment: its transfer is owed to the chain when this returns, once, however often and
   * wherever it is handed in.
   *
   * @param holder as for {@link #prices}
   * @throws Unpaid where it is none: nothing was sent
   * @throws network.assay.coordinator.app.problem.RefusedException NO_OFFER where nobody would do
   *     it for the maximum any more: nothing was sent, either
   */
  public Payment take(PaymentPayload paid, Work work, String holder) {
    Order quoted = order(paid, work);
    Order order = paidBy(quoted, paid);
    Bytes32 orderHash = hash(order);
    Optional<Payment> known = known(paid, order, orderHash);
    if (known.isPresent()) {
      return known.get();
    }
    chain.requireGas();
    chain.requireUnpaused(Pauses.Market.JOBS);
    WalletPayment wallet = checked(order, payTo(quoted), paid);
    Bytes32 quote = Bytes32.fromHex(paid.accepted().extra("quote"));
    BigInteger due = order.amount();
    if (wallet instanceof UptoPayment) {
      QuoteService.Quoted now = quotes.renew(quote, ask(work, order.priceMax()), holder);
      quote = now.digest();
      due = now.order().amount();
    }
    Payment payment =
        new Payment(
            orderHash,
            wallet.payer(),
            paid.hash(),
            paid.identifier().orElse(null),
            order,
            work.spec(),
            work.input(),
            quote,
            order.orderDeadline(),
            State.PAYING,
            null);
    return keep(
        payment,
        quoted.consumer().isZero()
            ? transferToForward(payment, wallet)
            : transfer(quoted, wallet, due));
  }

  /** Like {@link #transfer}, for a price that any wallet could pay. */
  private Optional<Call> transferToForward(Payment payment, WalletPayment wallet) {
    Order order = payment.order();
    ForwardedPayments.Admission admission =
        forwarded.admit(
            purchase(order),
            needsDeployment(wallet),
            () -> simulate(wallet, order.amount()),
            chain::nowS);
    return switch (admission) {
      case SEND -> Optional.of(call(wallet, order.amount()));
      case ARRIVED -> Optional.empty();
      case TAKEN -> {
        database.run(
            tx -> Payments.add(tx, payment.refused(ForwardedPayments.TAKEN), clockMs.getAsLong()));
        throw ForwardedPayments.taken(payment.payer());
      }
    };
  }

  /**
   * Whether the payment is stored only for its refund, because another wallet claimed its price.
   */
  private static boolean wasTaken(Payment payment) {
    return payment.state() == State.REFUSED && ForwardedPayments.TAKEN.equals(payment.reason());
  }

  /**
   * The transfer that is still to be sent to the payer's own deposit address. Empty if the money is
   * there: anyone may submit a signed transfer, and its payer must not be asked to pay again.
   *
   * @param due base units of it that are to move
   * @throws Unpaid where the token would refuse it
   */
  Optional<Call> transfer(Order order, WalletPayment wallet, BigInteger due) {
    Optional<Fault> revert = simulate(wallet, due);
    if (revert.isEmpty()) {
      return Optional.of(call(wallet, due));
    }
    if (chain.tokenBalance(payTo(order)).compareTo(due) >= 0) {
      return Optional.empty();
    }
    throw new Unpaid(wallet.payer(), revert.get());
  }

  /**
   * Why the token would refuse the transfer. A wallet that does not exist yet is deployed first.
   */
  private Optional<Fault> simulate(WalletPayment wallet, BigInteger due) {
    if (needsDeployment(wallet)) {
      chain.signatures().deploy(wallet.payer(), wallet.signature());
    }
    return chain
        .wouldRevert(call(wallet, due))
        .map(why -> new Fault(reason(wallet, due, why), why));
  }

  /** Permit2 does not say why a token refused it. */
  private String reason(WalletPayment wallet, BigInteger due, String why) {
    if (why.contains("InsufficientBalance")) {
      return "insufficient_funds";
    }
    if (wallet instanceof ExactPayment || why.contains("InvalidNonce")) {
      return "invalid_transaction_state";
    }
    return chain.tokenBalance(wallet.payer()).compareTo(due) < 0
        ? "insufficient_funds"
        : "permit2_allowance_required";
  }

  /** What hands a payment in. */
  Call call(WalletPayment wallet, BigInteger due) {
    return switch (wallet) {
      case ExactPayment exact -> calls.transfer(exact.authorization(), exact.signature());
      case UptoPayment upto -> new Call(UptoPayment.PROXY, upto.settle(due));
    };
  }

  /** What a payment for the order moved, or moves: of a maximum the price, base units. */
  BigInteger moved(Order order, Bytes32 orderHash) {
    return database
        .transaction(tx -> Outbox.find(tx, key(orderHash)))
        .flatMap(sent -> UptoPayment.moved(sent.call().data()))
        .orElse(order.amount());
  }

  /**
   * The payment, which is one for this order.
   *
   * @throws Unpaid where it is not
   */
  WalletPayment checked(Order order, PaymentPayload paid) {
    return checked(order, payTo(order), paid);
  }

  private WalletPayment checked(Order order, Address payTo, PaymentPayload paid) {
    WalletPayment wallet = WalletPayment.of(paid);
    Address payer = wallet.payer();
    Requirements want = want(order, paid.accepted().scheme(), payTo);
    Optional<Fault> fault =
        payer.equals(order.consumer())
            ? wallet.fault(want, chain.nowS(), chain.pace(), () -> signatureFault(wallet))
            : Optional.of(
                new Fault(
                    "payer_mismatch",
                    "the price was quoted for " + order.consumer() + ", but " + payer + " pays"));
    if (fault.isPresent()) {
      throw new Unpaid(payer, fault.get());
    }
    chain.signatures().requireCanAccept(order, wallet.signature());
    return wallet;
  }

  /** Permit2 needs an approval, which a wallet cannot have given before it is deployed. */
  private Optional<String> signatureFault(WalletPayment wallet) {
    Eip712Domain token = chain.deployment().tokenDomain();
    return wallet instanceof ExactPayment exact
        ? chain.signatures().paymentFault(exact.authorization(), token, exact.signature())
        : chain.signatures().fault(wallet.payer(), wallet.digest(token), wallet.signature());
  }

  /** Whether {@link #simulate} would first deploy the payer's wallet. */
  boolean needsDeployment(WalletPayment wallet) {
    return wallet instanceof ExactPayment
        && chain.signatures().needsDeployment(wallet.payer(), wallet.signature());
  }

  /** The order that the client's price was for, checked to be one of ours for this very work. */
  private Order order(PaymentPayload paid, Work work) {
    Order order = order(paid);
    if (!order.specHash().equals(JobSpec.hash(work.spec()))) {
      throw malformed(
          "OTHER_REQUEST",
          "The payment is for another request body. Request a price for this one.");
    }
    return order;
  }

  /** The order that a price of ours was for. */
  Order order(PaymentPayload paid) {
    Order order =
        Order.fromWords(
            Hex.decode(paid.accepted().extra("order"), 32 * Order.TYPE.fields().size()));
    boolean ours =
        order.matcher().equals(chain.self())
            && order.lane() == PaymentMethods.DEPOSIT
            && mac(order).hex().equals(paid.accepted().extra("mac"));
    if (!ours) {
      throw malformed(
          "FOREIGN_PRICE",
          "This coordinator did not quote this price. Repeat the request without a payment.");
    }
    return order;
  }

  /** What pays for an order of ours by a scheme. */
  Requirements want(Order order, String scheme) {
    return want(order, scheme, payTo(order));
  }

  private Requirements want(Order order, String scheme, Address payTo) {
    Deployment at = chain.deployment();
    SortedMap<String, String> extra = new TreeMap<>();
    if (scheme.equals(UptoPayment.SCHEME)) {
      extra.put(UptoPayment.FACILITATOR, chain.self().hex());
    }
    return new Requirements(
        scheme,
        Requirements.network(at.chainId()),
        order.amount(),
        at.token(),
        payTo,
        SIGNED_S,
        extra);
  }

  /** The same payment again; another one for the same order or under the same name is refused. */
  private Optional<Payment> known(PaymentPayload paid, Order order, Bytes32 orderHash) {
    Optional<Payment> known =
        database.transaction(tx -> {
          Optional<Payment> byOrder = Payments.find(tx, orderHash).filter(each -> !wasTaken(each));
          return byOrder.isPresent() || paid.identifier().isEmpty()
              ? byOrder
              : Payments.named(tx, order.consumer(), paid.identifier().get());
        });
    if (known.isPresent() && !known.get().payloadHash().equals(paid.hash())) {
      throw conflict(
          "OTHER_PAYMENT",
          "The order or identifier already has another payment, so this one was not sent."
              + " Resend the first payment's header to get its response.");
    }
    return known;
  }

  private Payment keep(Payment payment, Optional<Call> transfer) {
    if (transfer.isPresent()) {
      reserveGas(payment.payer(), payment.orderHash());
    }
    boolean fresh =
        database.transaction(tx -> {
          long nowMs = clockMs.getAsLong();
          Payments.removeRefused(tx, payment.orderHash(), ForwardedPayments.TAKEN);
          return Payments.add(tx, payment, nowMs)
              && (transfer.isEmpty()
                  || Outbox.add(tx, entry(payment.orderHash(), transfer.get()), nowMs));
        });
    if (fresh) {
      wake.run();
      return payment;
    }
    // Somebody handed it in at the same moment, here or at another coordinator.
    Payment known =
        database
            .transaction(tx -> Payments.find(tx, payment.orderHash()))
            .filter(other -> other.payloadHash().equals(payment.payloadHash()))
            .orElse(null);
    if (known == null) {
      throw conflict("OTHER_PAYMENT", "The order or identifier already has another payment.");
    }
    return known;
  }

  void reserveGas(Address payer, Bytes32 orderHash) {
    chain.allowance().reserve(payer, Relay.X402_PURCHASE, orderHash.hex());
  }

  /** The transfer as a transaction that is owed, once for an order. */
  public static Outbox.Entry entry(Bytes32 orderHash, Call transfer) {
    return new Outbox.Entry(key(orderHash), Outbox.Kind.PAY, JobIds.of(orderHash, 1), transfer);
  }

  public static String key(Bytes32 orderHash) {
    return "pay/" + orderHash.hex();
  }
}
