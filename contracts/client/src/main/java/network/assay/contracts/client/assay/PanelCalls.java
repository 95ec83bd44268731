package network.assay.contracts.client.assay;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.bindings.abi.Bounds;
import network.assay.contracts.bindings.abi.DisputeCourtAbi;
import network.assay.contracts.bindings.abi.PanelDrawAbi;
import network.assay.contracts.bindings.abi.Structs;
import network.assay.contracts.client.assay.AssayEvent.VerdictChallenged;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.BlockSearch;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RawHeader;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.PanelVote;
import network.assay.contracts.protocol.ResultComplaint;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.VerdictCode;

/** Calls the DisputeCourt for appeals, in which a panel re-examines any kind of job and votes. */
public final class PanelCalls {
  /** The {@link PanelVote} code of a member that cannot judge the case. */
  public static final int ABSTAIN = 0;

  private static final int BONDS_SETTLED_AT_ONCE = 8;

  private final RpcEndpoints rpc;
  private final ContractReader reader;
  private final AssayEvents events;
  private final Deployment at;
  private final Address court;

  PanelCalls(RpcEndpoints rpc, ContractReader reader, AssayEvents events, Deployment at) {
    this.rpc = rpc;
    this.reader = reader;
    this.events = events;
    this.at = at;
    this.court = at.place("DisputeCourt");
  }

  /** The kind of panel that decides a case, in the order of IPanelDraw.Panel. */
  public enum Panel {
    NAMED,
    AWAITED,
    DRAWN
  }

  /**
   * A job's latest appeal case.
   *
   * @param number the case number within the job, from 1; 0 if the job has had no case
   * @param bond token base units
   * @param voteUntil chain time, seconds
   * @param generation the version of the appointed panel's member list
   * @param excluded bitmask of members that cannot vote because they are in the job's committee
   * @param voted bitmask of members that have voted
   */
  public record Case(
      Address challenger,
      BigInteger bond,
      long voteUntil,
      long number,
      long generation,
      long excluded,
      long voted,
      boolean isOpen,
      Panel panel) {}

  /**
   * A challenge of a verdict, with the state of its appeal case as seen by one oracle.
   *
   * @param last the job's latest case
   * @param member the oracle's index in the panel; -1 if it cannot vote or no panel is drawn yet
   */
  public record Appeal(VerdictChallenged challenge, Case last, int member) {
    private boolean isOpen() {
      return last.isOpen() && last.number() == challenge.number();
    }

    /** Whether the appeal case is undecided and this oracle may vote on it. */
    public boolean isOurs() {
      return isOpen() && member >= 0;
    }

    public boolean hasVoted() {
      return member >= 0 && (last.voted() >> member & 1) != 0;
    }

    /** Whether the appeal case is undecided and may still need this oracle's vote. */
    public boolean isUndecided() {
      return isOpen() && !hasVoted() && (member >= 0 || last.panel() == Panel.AWAITED);
    }
  }

  public Case caseOf(long jobId) {
    var c = reader.read(court, DisputeCourtAbi.caseOf(jobId));
    return new Case(
        c.challenger(),
        c.bond(),
        c.voteUntil(),
        c.number(),
        c.generation(),
        c.excluded(),
        c.voted(),
        c.open(),
        Bounds.constant(Panel.values(), c.panel()));
  }

  /** Returns an open case's panel members by index, or an empty list before the draw. */
  public List<Address> members(long jobId, Case open) {
    return switch (open.panel()) {
      case AWAITED -> List.of();
      case NAMED -> new SeatCalls(reader, court).members(open.generation());
      case DRAWN ->
          Bounds.atMost(
              SeatCalls.MEMBERS_MAX,
              reader.read(at.place("PanelDraw"), PanelDrawAbi.membersOf(jobId)));
    };
  }

  /** Returns the parameters of the DisputeCourt and of panel selection. They never change. */
  public CourtParams params() {
    return CourtParams.of(reader.read(court, DisputeCourtAbi.params()), drawParams());
  }

  /**
   * Whether a randomly drawn panel, or else the standing panel that governance appointed, has
   * enough members to decide an appeal of a job from this epoch.
   */
  public boolean canRule(long epoch) {
    return new SeatCalls(reader, court).strength(epoch).canRule()
        || candidates(epoch) >= drawParams().size();
  }

  /** Returns the number of oracles eligible for the appeal panel of a job from this epoch. */
  public long candidates(long epoch) {
    return Bounds.narrow(32, reader.read(at.place("PanelDraw"), PanelDrawAbi.candidates(epoch)));
  }

  private DrawParams drawParams() {
    var p = reader.read(at.place("PanelDraw"), PanelDrawAbi.params());
    return new DrawParams(p.size(), p.delayBlocks(), p.ageS(), p.randao());
  }

  /**
   * Returns the inclusive deadline, in chain time, for an open case's next step: selecting the
   * panel if it has none yet, otherwise voting. Afterwards, {@link #closeCase} is accepted.
   */
  public long deadlineS(Case open) {
    return open.voteUntil() - (open.panel() == Panel.AWAITED ? voteWindowS() / 2 : 0);
  }

  private long voteWindowS() {
    return reader.read(court, DisputeCourtAbi.params()).voteWindowS();
  }

  /** Returns all challenges of a job's open case, oldest first, for the panel to consider. */
  public List<VerdictChallenged> challenges(long jobId) {
    if (!caseOf(jobId).isOpen()) {
      return List.of();
    }
    return caseLogs(jobId).reversed().stream()
        .map(this::challengeIn)
        .takeWhile(Optional::isPresent)
        .flatMap(Optional::stream)
        .toList()
        .reversed();
  }

  /**
   * Returns a job's newest appeal logs. The search runs backwards until it finds the end of a case
   * or the job's first challenge. The job must have been challenged at least once.
   */
  private List<ChainLog> caseLogs(long jobId) {
    LogFilter filter =
        LogFilter.of(List.of(court))
            .events(
                DisputeCourtAbi.VerdictChallenged.TYPE,
                DisputeCourtAbi.VerdictUpheld.TYPE,
                DisputeCourtAbi.VerdictOverturned.TYPE,
                DisputeCourtAbi.PanelSilent.TYPE)
            .about(jobId);
    return rpc.logs()
        .newest(
            filter,
            at.deployBlock(),
            log -> challengeIn(log).map(challenge -> challenge.number() == 1).orElse(true));
  }

  private Optional<VerdictChallenged> challengeIn(ChainLog log) {
    return events
        .decode(log)
        .filter(VerdictChallenged.class::isInstance)
        .map(VerdictChallenged.class::cast);
  }

  /** Returns the deposit needed to challenge a verdict. It is refunded if the verdict changes. */
  public BigInteger bond(long jobId, BigInteger price) {
    return reader.read(court, DisputeCourtAbi.bondsOf(jobId, price)).challengeBond();
  }

  /** Looks up the state of a challenge's case, and the key's position in its panel. */
  public Appeal appeal(VerdictChallenged challenge, Address key) {
    Case last = caseOf(challenge.jobId());
    int member = last.isOpen() ? members(challenge.jobId(), last).indexOf(key) : -1;
    boolean isExcluded = member >= 0 && (last.excluded() >> member & 1) != 0;
    return new Appeal(challenge, last, isExcluded ? -1 : member);
  }

  /** Returns all challenges of verdicts from the last voting window, oldest first. */
  public List<VerdictChallenged> recent() {
    long voteWindowS = voteWindowS();
    BlockHeader head = rpc.read("the head", RpcNode::head);
    long from =
        BlockSearch.firstFrom(head, rpc::header, Math.max(0, head.timestampS() - voteWindowS))
            .number();
    LogFilter filter = LogFilter.of(List.of(court)).events(DisputeCourtAbi.VerdictChallenged.TYPE);
    return rpc.logs().all(filter, Math.max(at.deployBlock(), from)).stream()
        .flatMap(log -> challengeIn(log).stream())
        .toList();
  }

  /** Returns the new verdict if the job's latest decided appeal overturned it, or else empty. */
  public Optional<VerdictCode> overturned(long jobId) {
    if (caseOf(jobId).number() == 0) {
      return Optional.empty();
    }
    return caseLogs(jobId).stream()
        .filter(log -> challengeIn(log).isEmpty())
        .reduce((first, last) -> last)
        .flatMap(log -> log.decode(DisputeCourtAbi.VerdictOverturned.TYPE))
        .map(event -> VerdictCode.of(event.code()));
  }

  /**
   * Challenges a verdict.
   *
   * @param note the public reason for the panel; a {@link ResultComplaint} reveals the result key
   */
  public TxIntent challenge(String id, Shown shown, byte[] note) {
    return TxIntent.call(id, court, DisputeCourtAbi.challenge(shown.encoded(), note).data());
  }

  /** Whether {@link #dissent} is still allowed for the job. Empty if the contract lacks it. */
  public Optional<Boolean> mayDissent(long jobId) {
    return reader.readIfPresent(court, DisputeCourtAbi.mayDissent(jobId));
  }

  /**
   * Submits a committee member's challenge of a verdict that pays the provider. It needs no bond,
   * and anyone may send it.
   *
   * @param signature the member's signature of {@link PanelVote#dissent}
   */
  public TxIntent dissent(String id, Shown shown, Signature signature) {
    return TxIntent.call(
        id, court, DisputeCourtAbi.dissent(shown.encoded(), signature.toArray()).data());
  }

  /**
   * Returns the transaction that randomly selects the panel, which anyone may send. Returns empty
   * until the chain has passed the block that supplies the randomness.
   */
  public Optional<TxIntent> drawPanel(String id, Shown shown) {
    long anchor =
        reader.read(at.place("PanelDraw"), PanelDrawAbi.drawOf(shown.jobId())).made().anchor();
    if (rpc.read("the head", RawHeader::contractBlockNumber) <= anchor) {
      return Optional.empty();
    }
    byte[] header =
        drawParams().randao()
            ? rpc.read("header of block " + anchor, node -> RawHeader.read(node, anchor))
            : new byte[0];
    return Optional.of(
        TxIntent.call(id, court, DisputeCourtAbi.drawPanel(shown.encoded(), header).data()));
  }

  public Eip712Domain domain() {
    return Eip712Domain.assay(at.chainId(), court);
  }

  /**
   * Submits one member's vote. Anyone may send it, and the case is decided at the quorum.
   *
   * @param member the signer's index in {@link #members}
   */
  public TxIntent vote(String id, Shown shown, PanelVote vote, int member, Signature signature) {
    return TxIntent.call(
        id,
        court,
        DisputeCourtAbi.vote(
                shown.encoded(),
                vote.code(),
                vote.paid(),
                vote.reasonHash(),
                BigInteger.ONE.shiftLeft(member),
                signature.toArray())
            .data());
  }

  /** Closes an undecided case after {@link #deadlineS}, keeping the verdict. Anyone may call. */
  public TxIntent closeCase(String id, Shown shown) {
    return TxIntent.call(id, court, DisputeCourtAbi.closeCase(shown.encoded()).data());
  }

  /** Returns the number of a challenge by these accounts that still needs {@link #settleBond}. */
  public Optional<Long> unsettledBond(long jobId, Case ended, Set<Address> challengers) {
    for (long number = ended.number(); number > BONDS_SETTLED_AT_ONCE; number--) {
      if (reader
          .readIfPresent(court, DisputeCourtAbi.challengeOf(jobId, number))
          .filter(made -> challengers.contains(made.challenger()) && made.bond().signum() > 0)
          .isPresent()) {
        return Optional.of(number);
      }
    }
    return Optional.empty();
  }

  /** Returns a challenge's unsettled bond, or 0 if the contract lacks {@link #settleBond}. */
  public BigInteger heldBond(long jobId, long number) {
    return reader
        .readIfPresent(court, DisputeCourtAbi.challengeOf(jobId, number))
        .map(Structs.DisputeCourtChallenge::bond)
        .orElse(BigInteger.ZERO);
  }

  /**
   * Refunds or forfeits one challenge's bond. Ending a case does this only for the first eight
   * challenges. Anyone may call.
   */
  public TxIntent settleBond(String id, long jobId, long number) {
    return TxIntent.call(id, court, DisputeCourtAbi.settleBond(jobId, number).data());
  }
}
