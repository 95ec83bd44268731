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
 * Sells one job for one payment, with the x402 scheme {@code exact} or {@code upto}. Each quote has
 * its own deposit address, derived from the Order. Funds sent there can only enter that Order's
 * escrow or return to the payer. Nothing is stored before payment, because the client sends the
 * Order with it. With {@code upto}, the client signs a maximum and pays the price of the device
 * that is free at that time (decision 0024).
 */
public final class PaymentService {
  private static final BigInteger ANY_PRICE = BigInteger.ONE.shiftLeft(96).subtract(BigInteger.ONE);

  /** The time to open an order, in chain seconds. After that, its funds are refundable. */
  private static final long ORDER_S = ForwardedPayments.REFUNDABLE_S;

  /**
   * The lifetime of a client's signature, in seconds. It is shorter than {@link #ORDER_S}, to leave
   * time to open the order.
   */
  private static final long SIGNED_S = ForwardedPayments.SIGNATURE_S;

  /** The {@code upto} maximum, as a multiple of the cheapest device's current price. */
  private static final BigInteger HEADROOM = BigInteger.TWO;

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
   * @param secret the seed of each order's one-time result key; all coordinators of a database must
   *     share it
   * @param wake called after a transaction is added to the outbox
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
   * Quotes the work: the exact price and its payment address, followed by an "upto" maximum if the
   * chain has x402's proxy and the payer is known.
   *
   * @param payer zero if the client did not name its wallet; any wallet can then pay the exact
   *     price
   * @param holder the client's IP address, which limits how much capacity it may reserve
   * @throws network.assay.coordinator.app.problem.RefusedException NO_OFFER if no offer matches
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

  /** Whether the contracts that the "upto" scheme needs are deployed on this chain. */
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

  /** Builds a quote's order, with no result key. {@code amount} is the payment and price limit. */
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

  /** Returns the MAC that proves that this coordinator quoted exactly this order. */
  private Bytes32 mac(Order order) {
    return Keccak.hash(secret.toArray(), order.words(), "price".getBytes(UTF_8));
  }

  /** Returns the private key for the order's result, or empty if the payer holds that key. */
  public Optional<Bytes32> heldSecret(Order order) {
    return Optional.of(order)
        .filter(_ -> order.lane() == PaymentMethods.DEPOSIT)
        .map(this::resultSecret)
        .filter(key -> ResultSealing.publicKey(key).equals(order.resultKey()));
  }

  /** Derives the one-time private result key from the secret and the order's other fields. */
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

  /** Makes the signing wallet the consumer of an order that was quoted for an unknown payer. */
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
   * Returns the call that moves funds from the order's forwarding address to its deposit address,
   * or empty if no funds wait there. A quote for an unknown payer is paid to a forwarding address.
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
   * Accepts a payment and adds its transfer to the outbox. This happens only once, even if the
   * payment is submitted repeatedly or to several replicas.
   *
   * @param holder as for {@link #prices}
   * @throws Unpaid if the payment is invalid; nothing was sent
   * @throws network.assay.coordinator.app.problem.RefusedException NO_OFFER if no offer is within
   *     the maximum any more; nothing was sent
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

  /** Like {@link #transfer}, for a quote that named no payer and so uses a forwarding address. */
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

  /** Whether another wallet claimed the quote first, so this payment is kept only for a refund. */
  private static boolean wasTaken(Payment payment) {
    return payment.state() == State.REFUSED && ForwardedPayments.TAKEN.equals(payment.reason());
  }

  /**
   * Returns the call that transfers the payment, or empty if the funds have already arrived. That
   * can happen because anyone may submit a signed transfer.
   *
   * @param due the amount to transfer, in base units
   * @throws Unpaid if the token would reject the transfer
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

  /** Returns why the transfer would revert, if it would. Deploys the payer's wallet if needed. */
  private Optional<Fault> simulate(WalletPayment wallet, BigInteger due) {
    if (needsDeployment(wallet)) {
      chain.signatures().deploy(wallet.payer(), wallet.signature());
    }
    return chain
        .wouldRevert(call(wallet, due))
        .map(why -> new Fault(reason(wallet, due, why), why));
  }

  /** Infers the x402 error code, because Permit2 does not report why a token transfer failed. */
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

  Call call(WalletPayment wallet, BigInteger due) {
    return switch (wallet) {
      case ExactPayment exact -> calls.transfer(exact.authorization(), exact.signature());
      case UptoPayment upto -> new Call(UptoPayment.PROXY, upto.settle(due));
    };
  }

  /**
   * Returns the amount transferred for the order, in base units. For "upto", this is the price
   * charged, not the signed maximum.
   */
  BigInteger moved(Order order, Bytes32 orderHash) {
    return database
        .transaction(tx -> Outbox.find(tx, key(orderHash)))
        .flatMap(sent -> UptoPayment.moved(sent.call().data()))
        .orElse(order.amount());
  }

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

  /**
   * Returns why the signature is invalid, if it is. Only "exact" accepts an undeployed wallet,
   * because "upto" needs a Permit2 approval, which such a wallet cannot have given.
   */
  private Optional<String> signatureFault(WalletPayment wallet) {
    Eip712Domain token = chain.deployment().tokenDomain();
    return wallet instanceof ExactPayment exact
        ? chain.signatures().paymentFault(exact.authorization(), token, exact.signature())
        : chain.signatures().fault(wallet.payer(), wallet.digest(token), wallet.signature());
  }

  boolean needsDeployment(WalletPayment wallet) {
    return wallet instanceof ExactPayment
        && chain.signatures().needsDeployment(wallet.payer(), wallet.signature());
  }

  private Order order(PaymentPayload paid, Work work) {
    Order order = order(paid);
    if (!order.specHash().equals(JobSpec.hash(work.spec()))) {
      throw malformed(
          "OTHER_REQUEST",
          "The payment is for another request body. Request a price for this one.");
    }
    return order;
  }

  /** Returns the order in a payment, after checking that this coordinator quoted it. */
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

  /**
   * Returns the stored payment if the client repeats a payment. Throws if a different payment is
   * stored for the same order or payment identifier.
   */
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
    // A concurrent request stored a payment first, here or on another replica.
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

  /** Returns the outbox entry for a transfer. Its key allows only one transfer per order. */
  public static Outbox.Entry entry(Bytes32 orderHash, Call transfer) {
    return new Outbox.Entry(key(orderHash), Outbox.Kind.PAY, JobIds.of(orderHash, 1), transfer);
  }

  public static String key(Bytes32 orderHash) {
    return "pay/" + orderHash.hex();
  }
}
