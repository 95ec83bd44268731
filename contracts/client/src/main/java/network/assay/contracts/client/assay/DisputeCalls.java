package network.assay.contracts.client.assay;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.bindings.abi.AbiWriter;
import network.assay.contracts.bindings.abi.DisputeCourtAbi;
import network.assay.contracts.bindings.abi.SettlementAbi;
import network.assay.contracts.bindings.abi.Structs;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobOutcome;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.matrix.EntryOpening;

/** Calls the DisputeCourt, which settles matrix disputes by recomputing one entry on chain. */
public final class DisputeCalls {
  private static final int OPEN = 1;

  private final ContractReader reader;
  private final Address court;
  private final Address settlement;

  DisputeCalls(ContractReader reader, Address court, Address settlement) {
    this.reader = reader;
    this.court = court;
    this.settlement = settlement;
  }

  /**
   * The data of a reported job that dispute calls must pass. The market stores only its hash.
   *
   * @param price the most that the provider can be paid if a dispute changes the verdict
   */
  public record Shown(long jobId, JobCard card, JobOutcome outcome, BigInteger price) {
    public Shown(long jobId, JobCard card, JobOutcome outcome) {
      this(jobId, card, outcome, card.amount());
    }

    /** Builds the data from a job's events, or returns empty if the job is not reported yet. */
    public static Optional<Shown> of(long jobId, JobCardFold job) {
      return job.outcome()
          .map(outcome -> new Shown(jobId, job.card().orElseThrow(), outcome, job.decided()));
    }

    /**
     * Returns the verdict as the DisputeCourt classifies it. OK, PARTIAL and CHECKPOINT count as OK
     * if the full price was paid, and as PARTIAL otherwise.
     */
    public VerdictCode verdict() {
      VerdictCode code = VerdictCode.of(outcome.code());
      return switch (code) {
        case OK, PARTIAL, CHECKPOINT ->
            outcome.paid().equals(price) ? VerdictCode.OK : VerdictCode.PARTIAL;
        case FAILED, FRAUD, NO_EVIDENCE, INCONCLUSIVE -> code;
      };
    }

    /** ABI-encodes the job's id, record and outcome (a RateOutcome for a metered job). */
    byte[] encoded() {
      AbiWriter out = new AbiWriter().uint(64, jobId);
      Structs.write(out, card);
      if (JobIds.isMetered(jobId)) {
        out.uint(8, outcome.code())
            .uint(96, outcome.paid())
            .uint(96, price)
            .bytes32(outcome.resultHash())
            .uint(40, outcome.challengeUntil())
            .bool(outcome.code() != VerdictCode.CHECKPOINT.code());
      } else {
        Structs.write(out, outcome);
      }
      return out.toArray();
    }
  }

  /** The position of a matrix entry: row i and column j of the product in one round. */
  public record Entry(long round, long i, long j) {}

  /**
   * A challenger's demand that the provider reveal one matrix entry.
   *
   * @param number the demand's index within its job, from 0
   * @param answerUntil the provider's deadline, in chain time
   * @param status as in IDisputeCourt.DemandStatus
   */
  public record Demand(
      int number,
      Address challenger,
      BigInteger bond,
      long answerUntil,
      long round,
      long i,
      long j,
      int status) {
    public boolean isOpen() {
      return status == OPEN;
    }
  }

  /** Returns all demands to reveal an entry of this job, including closed demands. */
  public List<Demand> demands(long jobId) {
    int count = reader.read(court, DisputeCourtAbi.disputeOf(jobId)).demands();
    List<Demand> demands = new ArrayList<>();
    for (int number = 0; number < count; number++) {
      demands.add(demand(jobId, number));
    }
    return demands;
  }

  private Demand demand(long jobId, int number) {
    var d = reader.read(court, DisputeCourtAbi.demandOf(jobId, number));
    return new Demand(
        number, d.challenger(), d.bond(), d.answerUntil(), d.round(), d.i(), d.j(), d.status());
  }

  /** Returns the bond for the job's next demand, which is taken from the caller's credit. */
  public BigInteger bond(long jobId, BigInteger price) {
    return reader.read(court, DisputeCourtAbi.bondsOf(jobId, price)).demandBond();
  }

  /** Demands that the provider reveal a matrix entry in time, or else lose the dispute. */
  public TxIntent demand(String id, Shown shown, WorkCommit commit, Signature device, Entry entry) {
    return TxIntent.call(
        id,
        court,
        DisputeCourtAbi.demandOpening(
                shown.encoded(), commit, device.toArray(), entry.round(), entry.i(), entry.j())
            .data());
  }

  /** Reveals a demanded matrix entry. The contract recomputes it and decides immediately. */
  public TxIntent answer(
      String id, Shown shown, int number, WorkCommit commit, EntryOpening opening) {
    return TxIntent.call(
        id,
        court,
        DisputeCourtAbi.answerOpening(shown.encoded(), number, commit, opening(opening)).data());
  }

  /** Rules against a provider that ignored a demand. Anyone may call after answerUntil. */
  public TxIntent closeSilent(String id, Shown shown, int number) {
    return TxIntent.call(id, court, DisputeCourtAbi.closeSilent(shown.encoded(), number).data());
  }

  /** Refunds the bond of a demand that was still open when its dispute ended. Anyone may call. */
  public TxIntent returnBond(String id, Shown shown, int number) {
    return TxIntent.call(id, court, DisputeCourtAbi.returnBond(shown.encoded(), number).data());
  }

  /** Slashes the provider of a metered job whose FRAUD verdict is final. Anyone may call. */
  public TxIntent slashMetered(String id, Shown shown) {
    return TxIntent.call(id, settlement, SettlementAbi.slashMetered(shown.encoded()).data());
  }

  /** Ends a dispute that is past its deadline, and keeps the verdict. Anyone may call. */
  public TxIntent expireDispute(String id, Shown shown) {
    return TxIntent.call(id, settlement, SettlementAbi.expireDispute(shown.encoded()).data());
  }

  /** Proves that an entry is wrong. Anyone with its Merkle proofs may call, without a bond. */
  public TxIntent prove(
      String id,
      Shown shown,
      WorkCommit commit,
      Signature device,
      Entry entry,
      EntryOpening opening) {
    return TxIntent.call(
        id,
        court,
        DisputeCourtAbi.proveWrongEntry(
                shown.encoded(),
                commit,
                device.toArray(),
                entry.round(),
                entry.i(),
                entry.j(),
                opening(opening))
            .data());
  }

  private static Structs.EntryOpening opening(EntryOpening o) {
    return new Structs.EntryOpening(
        o.previous().root(),
        o.previous().path(),
        o.round().root(),
        o.round().path(),
        o.row().root(),
        o.row().path(),
        o.chunk(),
        o.chunkPath(),
        o.a().packed(),
        o.a().path(),
        o.b().packed(),
        o.b().path());
  }
}
