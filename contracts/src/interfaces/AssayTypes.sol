// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

// The signed messages that contracts read, field for field as in docs/PROTOCOL.md section 1. Every struct is flat and
// static, so that its ABI encoding is its EIP-712 encodeData without the type hash: the struct's *words*.
// Times ending in At, Until, Deadline or Expiry are chain time in Unix seconds; amounts are token base units.

/// @notice A device's price and terms for running jobs. Signed by the device key; verifyingContract is the JobMarket.
struct Offer {
    address device;
    bytes32 deviceClass;
    uint8 unit; // 0 FIXED (price per job), 1 RATE (rejected by the JobMarket)
    uint96 price;
    uint32 durationMinS; // minimum and maximum Order.runWindowS that the device accepts
    uint32 durationMaxS;
    uint96 volumeMax; // limit on the total price of all jobs ever assigned to the device, across all its Offers
    uint16 concurrentMax; // limit on the device's unfinished jobs, across all its Offers, including the new job
    uint32 regions; // bit set of the regions that the device serves
    uint8 grades; // supported verification grades: bit 1<<grade is set for each
    uint64 nonce; // the Offer is invalid if this is below the device's nonce floor
    uint40 expiry; // last second at which the Offer may be assigned to a job
}

/// @notice A consumer's request for a job. The consumer signs the Order, or signs a payment that is bound to its
/// digest, such as an EIP-3009 authorisation with the digest as its nonce.
struct Order {
    address consumer;
    bytes32 specHash;
    bytes32 offerHash; // digest of the only acceptable Offer; 0 lets `matcher` choose the Offer
    address matcher;
    bytes32 deviceClass; // required device class; 0 accepts any class
    uint32 regions; // bit set of acceptable regions; 0 accepts any region
    uint8 grade; // verification grade, 1 to 5
    uint8 lane; // payment method: 0 PRIOR_BALANCE, 1 EIP3009, 2 PERMIT2, 3 EIP2612, 4 DEPOSIT
    uint96 amount;
    uint96 priceMax;
    uint16 feeBpsMax;
    uint8 attemptsMax;
    uint40 orderDeadline;
    uint32 acceptWindowS;
    uint32 runWindowS;
    uint32 reportWindowS;
    bytes32 resultKey;
    address callback; // if nonzero, the contract to which the CallbackRouter may deliver the FINAL outcome
    uint32 callbackGas;
    uint64 salt;
}

/// @notice The device accepts the job, having fetched the input and checked it against the specification's root. Signed
/// by the device key.
struct Accept {
    uint64 jobId;
    bytes32 orderHash;
    bytes32 offerHash;
    bytes32 inputRoot;
}

/// @notice The device's commitment to its computation and result. Signed by the device key.
struct WorkCommit {
    uint64 jobId;
    address device;
    bytes32 specHash;
    bytes32 seed;
    uint32 units;
    uint32 rows;
    bytes32 operandRoot;
    bytes32 workRoot;
    bytes32 plaintextRoot;
    bytes32 ciphertextRoot;
    uint32 ciphertextBytes;
}

/// @notice The device reports that it cannot finish the job. Signed by the device key.
struct Fail {
    uint64 jobId;
    bytes32 reasonHash;
}

/// @notice A device key's consent to be registered to a provider. verifyingContract is the DeviceRegistry.
struct DeviceRegistration {
    address provider;
    address device;
    bytes32 deviceClass;
    bytes32 descriptorHash;
    uint40 expiry;
}

/// @notice A batch of verdicts that the oracle committee agreed on, at position `seq` of its log. verifyingContract is
/// the Settlement.
struct Report {
    uint64 epoch;
    uint64 seq;
    uint40 observedAt;
    uint40 validUntil;
    uint16 count;
    bytes32 verdictsHash; // keccak256 of the packed verdicts
    bytes32 evidenceRoot;
}

/// @notice A deposit from a wallet into a provider's stake. verifyingContract is the StakeManager. The message's digest
/// is the nonce of the EIP-3009 payment.
struct StakeDeposit {
    address provider;
    uint96 amount;
    uint64 salt;
}

/// @notice A deposit from a wallet into its vault credit. verifyingContract is the TokenVault. The message's digest is
/// the nonce of the EIP-3009 payment.
struct CreditDeposit {
    address account;
    uint96 amount;
    uint64 salt;
}

/// @notice The payer's authorisation of a payment. The fields depend on the payment method (lane).
/// Lane EIP3009: the validity times and 65-byte signature (r‖s‖v) of the token's ReceiveWithAuthorization. The vault
/// derives the nonce.
/// Lane PRIOR_BALANCE: both times are 0, and the signature is the consumer's over the Order (65 bytes, or the format of
/// its ERC-1271 wallet). The signature is ignored if the consumer is the caller.
/// For the other lanes see ITokenVault.
struct Payment {
    uint40 validAfter;
    uint40 validBefore;
    bytes signature;
}

/// @notice A job's record. The market stores only a hash of it (the binding), so callers must supply the card. Every
/// field can be derived from the events JobFunded, JobAssigned and JobOpened.
struct JobCard {
    bytes32 terms; // keccak256(orderHash ‖ offerHash); offerHash is 0 until an Offer is assigned
    address consumer;
    address provider; // 0 until an Offer is assigned
    uint40 deviceIndex; // 0 until an Offer is assigned
    uint96 amount; // the amount in escrow; equals the price from ASSIGNED on
}

/// @notice A job's outcome, as emitted in JobReported. Once the job is REPORTED, callers pass it with the JobCard.
struct JobOutcome {
    uint8 code;
    uint96 paid; // the provider's pay, before the fee
    bytes32 resultHash;
    uint40 challengeUntil;
}

/// @notice A job id and the job's record, which the market checks against its stored hash.
struct ShownJob {
    uint64 jobId;
    JobCard card;
}

/// @notice One job of `openBatch`.
struct BatchItem {
    Order order;
    bytes orderSignature; // the consumer's signature over the Order; ignored if the consumer is the caller
    bytes32 inputRoot;
    bytes acceptSignature; // the device's signature over Accept(jobId, orderHash, offerHash, inputRoot)
}

/// @notice States of a job, with the numbers of docs/PROTOCOL.md. FINAL is derived from time and never stored.
enum JobState {
    NONE,
    FUNDED,
    ASSIGNED,
    RUNNING,
    CHECKPOINTED,
    COMMITTED,
    REPORTED,
    DISPUTED,
    FINAL,
    REFUNDED,
    CANCELLED,
    EXPIRED
}

/// @notice Why a verdict was not applied. The rest of the batch is still processed.
enum SkipReason {
    NONE,
    UNKNOWN_JOB, // no such job
    NOT_REPORTABLE, // the job's state allows no such verdict: e.g. not yet accepted, already reported, or refunded
    OTHER_EPOCH, // the job was accepted in a different committee epoch than the report's
    PAST_DEADLINE, // the deadline for this verdict has passed
    UNKNOWN_CODE, // the verdict code is unknown, or this kind of job does not support it
    WRONG_AMOUNT, // cumulativePaid is inconsistent with the code and price
    WRONG_CARD // the supplied card does not match the job; the verdict can be resubmitted with the right card
}
