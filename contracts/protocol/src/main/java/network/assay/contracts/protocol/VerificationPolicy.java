package network.assay.contracts.protocol;

/**
 * A verification policy is named by the hash of a sentence that fixes its numbers. Released clients
 * refuse a receipt with any other name, so a rule that only rejects more work keeps the name.
 */
public final class VerificationPolicy {
  /** Rows that each oracle draws for itself. */
  public static final int SAMPLED_DRAWS = 4;

  public static final String SAMPLED_V1_TEXT =
      "assay/policy/sampled/v1;draws=4;band=fp32:1e-5,tf32:2e-3,fp16:2e-3,bf16:1.5e-2;rows=2;margin=4";
  public static final Bytes32 SAMPLED_V1 = Keccak.hashUtf8(SAMPLED_V1_TEXT);

  private static final String ATTESTED_V1_TEXT =
      "assay/policy/attested/v1;draws=4;band=fp32:1e-5,tf32:2e-3,fp16:2e-3,bf16:1.5e-2;rows=2;margin=4;rules=";

  private static final String ATTESTED_CONTAINER_V1_TEXT =
      "assay/policy/attested-container/v1;exit=specified;outputs=declared;rules=";

  /** Delivery alone: held by 2f+1 oracles, and the consumer's signature for it. */
  public static final String ACCEPTED_V1_TEXT =
      "assay/policy/accepted/v1;exit=0;outputs=declared;consumer=eip712";

  public static final Bytes32 ACCEPTED_V1 = Keccak.hashUtf8(ACCEPTED_V1_TEXT);

  /** Delivery to 2f+1 oracles, which the consumer accepted in advance. */
  public static final String DELIVERED_V1_TEXT =
      "assay/policy/delivered/v1;exit=any;outputs=declared";

  public static final Bytes32 DELIVERED_V1 = Keccak.hashUtf8(DELIVERED_V1_TEXT);

  /** Matrix work: opened rows against a secret vector, or multiplied again. */
  public static final String PROVED_V1_TEXT =
      "assay/policy/proved/v1;rounds=3;rows=128/ceil(n/512);field=2^61-1";

  public static final Bytes32 PROVED_V1 = Keccak.hashUtf8(PROVED_V1_TEXT);

  /** Trainings: a segment for each oracle, every bit of it. */
  public static final String TRAINED_V1_TEXT = "assay/policy/trained/v1;segments=1;bits=all";

  public static final Bytes32 TRAINED_V1 = Keccak.hashUtf8(TRAINED_V1_TEXT);

  /** Chats: every token of the answer, by every oracle. */
  public static final String CHAT_V1_TEXT =
      "assay/policy/chat/v1;tokens=all;band=fp32:1e-5;margin=4";

  public static final Bytes32 CHAT_V1 = Keccak.hashUtf8(CHAT_V1_TEXT);

  /** Several owners: more than half of all must show the same, each bound before any shows it. */
  public static final String REPLICATED_V1_TEXT =
      "assay/policy/replicated/v1;draw=block;agree=count/2+1;alike=spec";

  public static final Bytes32 REPLICATED_V1 = Keccak.hashUtf8(REPLICATED_V1_TEXT);

  /** Programs: a unit for each oracle, within the bands of the program's manifest. */
  public static final String REPLAYED_V1_TEXT =
      "assay/policy/replayed/v1;units=1;bands=manifest;noise=3";

  public static final Bytes32 REPLAYED_V1 = Keccak.hashUtf8(REPLAYED_V1_TEXT);

  private VerificationPolicy() {}

  /** That of grade SAMPLED for this kind of work. */
  public static Bytes32 sampled(Workload kind) {
    return switch (kind) {
      case TRAINING -> TRAINED_V1;
      case CONTAINER -> REPLAYED_V1;
      case CHAT -> CHAT_V1;
      default -> SAMPLED_V1;
    };
  }

  /**
   * Sampled, and hardware evidence by these rules besides.
   *
   * @param rules hash of the oracles' hardware policy and of the roots that they believe
   */
  public static Bytes32 attestedV1(Bytes32 rules) {
    return Keccak.hashUtf8(ATTESTED_V1_TEXT + rules.hex());
  }

  /**
   * A container that is paid on its quote. Nothing is re-run.
   *
   * @param rules hash of the oracles' policy for containers and of the roots that they trust
   */
  public static Bytes32 attestedContainerV1(Bytes32 rules) {
    return Keccak.hashUtf8(ATTESTED_CONTAINER_V1_TEXT + rules.hex());
  }

  /** The policy of a container at grade ACCEPTED. */
  public static Bytes32 accepted(JobSpec spec) {
    return spec.has(ContainerFeature.PAID_ON_DELIVERY) ? DELIVERED_V1 : ACCEPTED_V1;
  }
}
