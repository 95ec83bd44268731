package network.assay.contracts.protocol;

/**
 * The ids of verification policies. Each id is the hash of a text that lists the policy's
 * parameters. Released clients reject a receipt with an unknown id. An id therefore stays the same
 * when its rules only become stricter.
 */
public final class VerificationPolicy {
  /** The number of rows that each oracle samples independently. */
  public static final int SAMPLED_DRAWS = 4;

  public static final String SAMPLED_V1_TEXT =
      "assay/policy/sampled/v1;draws=4;band=fp32:1e-5,tf32:2e-3,fp16:2e-3,bf16:1.5e-2;rows=2;margin=4";
  public static final Bytes32 SAMPLED_V1 = Keccak.hashUtf8(SAMPLED_V1_TEXT);

  private static final String ATTESTED_V1_TEXT =
      "assay/policy/attested/v1;draws=4;band=fp32:1e-5,tf32:2e-3,fp16:2e-3,bf16:1.5e-2;rows=2;margin=4;rules=";

  private static final String ATTESTED_CONTAINER_V1_TEXT =
      "assay/policy/attested-container/v1;exit=specified;outputs=declared;rules=";

  /** The policy that checks only delivery to 2f+1 oracles and the consumer's signed acceptance. */
  public static final String ACCEPTED_V1_TEXT =
      "assay/policy/accepted/v1;exit=0;outputs=declared;consumer=eip712";

  public static final Bytes32 ACCEPTED_V1 = Keccak.hashUtf8(ACCEPTED_V1_TEXT);

  /** The policy that checks only delivery to 2f+1 oracles, without a consumer's acceptance. */
  public static final String DELIVERED_V1_TEXT =
      "assay/policy/delivered/v1;exit=any;outputs=declared";

  public static final Bytes32 DELIVERED_V1 = Keccak.hashUtf8(DELIVERED_V1_TEXT);

  /** The policy for matrix jobs: sampled rows are tested with a secret vector or recomputed. */
  public static final String PROVED_V1_TEXT =
      "assay/policy/proved/v1;rounds=3;rows=128/ceil(n/512);field=2^61-1";

  public static final Bytes32 PROVED_V1 = Keccak.hashUtf8(PROVED_V1_TEXT);

  /** The policy for training: each oracle re-runs one segment and compares it bit for bit. */
  public static final String TRAINED_V1_TEXT = "assay/policy/trained/v1;segments=1;bits=all";

  public static final Bytes32 TRAINED_V1 = Keccak.hashUtf8(TRAINED_V1_TEXT);

  /** The policy for chat jobs: every oracle checks every token of the answer. */
  public static final String CHAT_V1_TEXT =
      "assay/policy/chat/v1;tokens=all;band=fp32:1e-5;margin=4";

  public static final Bytes32 CHAT_V1 = Keccak.hashUtf8(CHAT_V1_TEXT);

  /**
   * The policy for replicated jobs: a majority of the replicas must return the same result. All
   * replicas commit to their results before any result is revealed.
   */
  public static final String REPLICATED_V1_TEXT =
      "assay/policy/replicated/v1;draw=block;agree=count/2+1;alike=spec";

  public static final Bytes32 REPLICATED_V1 = Keccak.hashUtf8(REPLICATED_V1_TEXT);

  /** The policy for programs: each oracle re-runs one unit, with the manifest's tolerances. */
  public static final String REPLAYED_V1_TEXT =
      "assay/policy/replayed/v1;units=1;bands=manifest;noise=3";

  public static final Bytes32 REPLAYED_V1 = Keccak.hashUtf8(REPLAYED_V1_TEXT);

  private VerificationPolicy() {}

  /** Returns the policy of grade SAMPLED for the workload. */
  public static Bytes32 sampled(Workload kind) {
    return switch (kind) {
      case TRAINING -> TRAINED_V1;
      case CONTAINER -> REPLAYED_V1;
      case CHAT -> CHAT_V1;
      default -> SAMPLED_V1;
    };
  }

  /**
   * Returns the policy that requires TEE evidence in addition to the checks of grade SAMPLED.
   *
   * @param rules hash of the oracles' hardware policy and of the root certificates that they trust
   */
  public static Bytes32 attestedV1(Bytes32 rules) {
    return Keccak.hashUtf8(ATTESTED_V1_TEXT + rules.hex());
  }

  /**
   * Returns the policy for a container job that is verified by TEE attestation, without a re-run.
   *
   * @param rules hash of the oracles' policy for containers and of their trusted root certificates
   */
  public static Bytes32 attestedContainerV1(Bytes32 rules) {
    return Keccak.hashUtf8(ATTESTED_CONTAINER_V1_TEXT + rules.hex());
  }

  /** Returns the id of the policy for a container job at grade ACCEPTED. */
  public static Bytes32 accepted(JobSpec spec) {
    return spec.has(ContainerFeature.PAID_ON_DELIVERY) ? DELIVERED_V1 : ACCEPTED_V1;
  }
}
