package network.assay.coordinator.pay;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.payment.AccountSignature;
import tools.jackson.databind.JsonNode;

/**
 * A payment in x402's {@code upto} scheme on EVM, which uses Permit2. The payer signs a maximum, a
 * facilitator and a recipient. That facilitator can then transfer the amount due, once.
 *
 * @param max token base units
 * @param deadline the last Unix second in which the permit is valid
 * @param validAfter the first Unix second in which the permit is valid
 * @param approval the token's permit for Permit2, if the payer has not approved Permit2 before
 */
public record UptoPayment(
    Address payer,
    Address token,
    BigInteger max,
    Address spender,
    BigInteger nonce,
    BigInteger deadline,
    Address to,
    Address facilitator,
    BigInteger validAfter,
    AccountSignature signature,
    Optional<Approval> approval)
    implements WalletPayment {
  public static final String SCHEME = "upto";

  /** The key in the requirements' {@code extra} that names the facilitator. */
  public static final String FACILITATOR = "facilitatorAddress";

  /** The x402 extension that approves Permit2 with a signature instead of a transaction. */
  public static final String APPROVAL = "eip2612GasSponsoring";

  /** Permit2's address, which is the same on every chain. */
  public static final Address PERMIT2 =
      Address.fromHex("0x000000000022d473030f116ddee9f6b43ac78ba3");

  /** The address of x402's UptoPermit2Proxy contract, which is the same on every chain. */
  public static final Address PROXY = Address.fromHex("0x4020a4f3b7b90cca423b9fabcc0ce57c6c240002");

  private static final StructType PERMITTED =
      StructType.of("TokenPermissions(address token,uint256 amount)");
  private static final StructType WITNESS =
      StructType.of("Witness(address to,address facilitator,uint256 validAfter)");
  private static final Bytes32 PERMIT_TYPE =
      Keccak.hashUtf8(
          "PermitWitnessTransferFrom(TokenPermissions permitted,address spender,uint256 nonce,"
              + "uint256 deadline,Witness witness)"
              + PERMITTED.signature()
              + WITNESS.signature());
  private static final StructType REST =
      StructType.of(
          "Rest(bytes32 permitted,address spender,uint256 nonce,uint256 deadline,bytes32 witness)");
  private static final Bytes32 DOMAIN_TYPE =
      Keccak.hashUtf8("EIP712Domain(string name,uint256 chainId,address verifyingContract)");

  private static final int APPROVAL_WORDS = 5;
  private static final int PERMIT_WORDS = 4;
  private static final String PERMIT = "((address,uint256),uint256,uint256)";
  private static final String AFTER_PERMIT = ",uint256,address,(address,address,uint256),bytes)";
  private static final byte[] SETTLE = selector("settle(" + PERMIT + AFTER_PERMIT);
  private static final byte[] SETTLE_WITH_PERMIT =
      selector("settleWithPermit((uint256,uint256,bytes32,bytes32,uint8)," + PERMIT + AFTER_PERMIT);

  /**
   * An EIP-2612 permit for exactly the maximum.
   *
   * @param deadline the last Unix second in which the permit is valid
   */
  public record Approval(
      Address owner,
      Address token,
      Address spender,
      BigInteger value,
      BigInteger deadline,
      Signature signature) {}

  /** Parses an "upto" payment, including its optional {@link #APPROVAL} extension. */
  public static UptoPayment of(PaymentPayload payment) {
    JsonNode in = payment.payload().path("permit2Authorization");
    JsonNode permitted = in.path("permitted");
    JsonNode witness = in.path("witness");
    JsonNode approval = payment.extensions().path(APPROVAL).path("info");
    return new UptoPayment(
        Members.address(in, "from"),
        Members.address(permitted, "token"),
        Members.number(permitted, "amount", 256),
        Members.address(in, "spender"),
        Members.number(in, "nonce", 256),
        Members.number(in, "deadline", 256),
        Members.address(witness, "to"),
        Members.address(witness, "facilitator"),
        Members.number(witness, "validAfter", 256),
        Members.accountSignature(payment.payload(), "signature"),
        approval.has("signature") ? Optional.of(approval(approval)) : Optional.empty());
  }

  private static Approval approval(JsonNode in) {
    return new Approval(
        Members.address(in, "from"),
        Members.address(in, "asset"),
        Members.address(in, "spender"),
        Members.number(in, "amount", 256),
        Members.number(in, "deadline", 256),
        Members.signature(in, "signature"));
  }

  @Override
  public Optional<Fault> fault(
      Requirements want, long nowS, BlockPace pace, Supplier<Optional<String>> signatureCheck) {
    BigInteger now = BigInteger.valueOf(nowS);
    BigInteger least = now.add(BigInteger.valueOf(WalletPayment.marginS(pace)));
    String who = want.extra(FACILITATOR);
    return fault("invalid_permit2_spender", PROXY, spender)
        .or(() -> fault("invalid_permit2_recipient_mismatch", want.payTo(), to))
        .or(() -> fault("upto_facilitator_mismatch", who, facilitator.hex()))
        .or(() -> fault("permit2_token_mismatch", want.asset(), token))
        .or(() -> fault("permit2_amount_mismatch", want.amount(), max))
        .or(() -> fault("permit2_deadline_expired", least, deadline.min(least)))
        .or(() -> fault("permit2_not_yet_valid", now, validAfter.max(now)))
        .or(() -> signatureCheck.get().map(why -> new Fault("invalid_permit2_signature", why)))
        .or(() -> approval.flatMap(this::fault));
  }

  private Optional<Fault> fault(Approval given) {
    return fault("eip2612_from_mismatch", payer, given.owner())
        .or(() -> fault("eip2612_asset_mismatch", token, given.token()))
        .or(() -> fault("eip2612_spender_not_permit2", PERMIT2, given.spender()))
        .or(() -> fault("permit2_2612_amount_mismatch", max, given.value()));
  }

  private static Optional<Fault> fault(String reason, Object want, Object got) {
    return want.equals(got)
        ? Optional.empty()
        : Optional.of(new Fault(reason, "expected " + want + ", got " + got));
  }

  @Override
  public Bytes32 digest(Eip712Domain token) {
    return digest(token.chainId());
  }

  /** Returns the EIP-712 digest that the payer signs. Permit2's domain has no version. */
  public Bytes32 digest(BigInteger chainId) {
    Bytes32 domain =
        Keccak.hash(
            Bytes.start()
                .raw(DOMAIN_TYPE)
                .raw(Keccak.hashUtf8("Permit2"))
                .u256(chainId)
                .raw(new byte[12])
                .raw(PERMIT2)
                .toArray());
    Bytes32 permitted = Keccak.hash(PERMITTED.typeHash().toArray(), PERMITTED.encode(token, max));
    Bytes32 witness =
        Keccak.hash(WITNESS.typeHash().toArray(), WITNESS.encode(to, facilitator, validAfter));
    Bytes32 struct =
        Keccak.hash(
            PERMIT_TYPE.toArray(), REST.encode(permitted, spender, nonce, deadline, witness));
    return Keccak.hash(new byte[] {0x19, 0x01}, domain.toArray(), struct.toArray());
  }

  /** Returns the calldata for {@link #PROXY} that transfers {@code amount} token base units. */
  public byte[] settle(BigInteger amount) {
    Bytes words = Bytes.start();
    approval.ifPresent(given ->
        words
            .u256(given.value())
            .u256(given.deadline())
            .u256(given.signature().r())
            .u256(given.signature().s())
            .u256(BigInteger.valueOf(given.signature().v())));
    words
        .raw(PERMITTED.encode(token, max))
        .u256(nonce)
        .u256(deadline)
        .u256(amount)
        .raw(new byte[12])
        .raw(payer)
        .raw(WITNESS.encode(to, facilitator, validAfter));
    byte[] head = words.toArray();
    return Bytes.start()
        .raw(approval.isPresent() ? SETTLE_WITH_PERMIT : SETTLE)
        .raw(head)
        .u256(BigInteger.valueOf(head.length + Bytes32.SIZE))
        .raw(signature.abiBytes())
        .toArray();
  }

  /**
   * Returns the amount in base units that a {@link #settle} call transfers, or empty if the
   * calldata is for another function.
   */
  public static Optional<BigInteger> moved(byte[] calldata) {
    boolean plain = begins(calldata, SETTLE);
    if (!plain && !begins(calldata, SETTLE_WITH_PERMIT)) {
      return Optional.empty();
    }
    int at = SETTLE.length + (plain ? PERMIT_WORDS : APPROVAL_WORDS + PERMIT_WORDS) * Bytes32.SIZE;
    return Optional.of(new BigInteger(1, Arrays.copyOfRange(calldata, at, at + Bytes32.SIZE)));
  }

  private static boolean begins(byte[] calldata, byte[] selector) {
    return Arrays.equals(Arrays.copyOf(calldata, selector.length), selector);
  }

  private static byte[] selector(String function) {
    return Arrays.copyOf(Keccak.hashUtf8(function).toArray(), 4);
  }
}
