package network.assay.agent.app.trial;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.Gatherers;
import network.assay.agent.app.link.GrpcOracles;
import network.assay.agent.app.link.Wire;
import network.assay.agent.execute.PortException;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.AuditState;
import network.assay.contracts.wire.AuditedModels;
import network.assay.contracts.wire.FailedAudit;
import network.assay.contracts.wire.FailureQuery;
import network.assay.contracts.wire.OracleAuditsGrpc;
import network.assay.contracts.wire.ResponseOpening;

/** The current committee, and what its members state about one model. */
public final class TrialCommittee {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  final Committee members;
  final Eip712Domain domain;
  private final GrpcOracles links;
  private final List<Listing> listings;

  /**
   * One oracle's support for the model.
   *
   * @param obstacle why it cannot audit the model
   */
  record Listing(Address oracle, int rules, int contextTokens, Optional<String> obstacle) {
    static Listing without(Address oracle, String obstacle) {
      return new Listing(oracle, 0, 0, Optional.of(obstacle));
    }
  }

  @FunctionalInterface
  private interface Rpc<T> {
    T call(OracleAuditsGrpc.OracleAuditsBlockingV2Stub stub) throws StatusException;
  }

  private TrialCommittee(AssayContracts contracts, GrpcOracles links, Bytes32 model) {
    this.members = contracts.committee().committee(contracts.committee().currentEpoch());
    this.domain = contracts.inference().domain();
    this.links = links;
    this.listings =
        members.keys().stream()
            .gather(Gatherers.mapConcurrent(members.n(), oracle -> listing(oracle, model)))
            .toList();
  }

  /**
   * Asks every member for its models.
   *
   * @throws PortException unless 2f+1 have the model
   */
  public static TrialCommittee ask(AssayContracts contracts, GrpcOracles links, Bytes32 model)
      throws PortException {
    var committee = new TrialCommittee(contracts, links, model);
    List<String> obstacles =
        committee.listings.stream().flatMap(listing -> listing.obstacle().stream()).toList();
    if (obstacles.size() > committee.members.f()) {
      throw new PortException(
          "Only %d of the %d required oracles can audit the model: %s."
              .formatted(
                  committee.members.n() - obstacles.size(),
                  committee.members.quorum(),
                  String.join("; ", obstacles)));
    }
    return committee;
  }

  private Listing listing(Address oracle, Bytes32 model) {
    try {
      AuditedModels audited = call(oracle, stub -> stub.listModels(Accepted.getDefaultInstance()));
      int index = audited.getModelsList().indexOf(ByteString.copyFrom(model.toArray()));
      if (index < 0) {
        return Listing.without(oracle, "oracle " + oracle + " does not list it");
      }
      int context = index < audited.getContextTokensCount() ? audited.getContextTokens(index) : 0;
      int rules =
          index < audited.getModelRulesCount() ? audited.getModelRules(index) : audited.getRules();
      return new Listing(
          oracle, rules, context > 0 ? context : Integer.MAX_VALUE, Optional.empty());
    } catch (PortException e) {
      return Listing.without(oracle, String.valueOf(e.getMessage()));
    }
  }

  List<Listing> listings() {
    return listings;
  }

  int rulesVersion() {
    return reachedByQuorum(Listing::rules);
  }

  int contextTokens() {
    return reachedByQuorum(Listing::contextTokens);
  }

  private int reachedByQuorum(ToIntFunction<Listing> value) {
    return listings.stream().mapToInt(value).sorted().skip(members.f()).findFirst().orElseThrow();
  }

  AuditState audit(Address oracle, ResponseOpening opening) throws PortException {
    return call(oracle, stub -> stub.audit(opening));
  }

  /** Why an oracle rejected a response, if it says so in plain letters. */
  Optional<String> reason(Address oracle, TrialAnswer answer) throws PortException {
    Address device =
        InferenceSession.fromWords(answer.opening().getEntry().getSession().toByteArray()).device();
    FailureQuery query =
        FailureQuery.newBuilder().setDevice(ByteString.copyFrom(device.toArray())).build();
    ByteString request = ByteString.copyFrom(answer.response().request().toArray());
    return call(oracle, stub -> stub.listFailures(query)).getFailuresList().stream()
        .filter(failure -> failure.getRequest().equals(request))
        .map(FailedAudit::getReason)
        .filter(reason -> reason.matches("[A-Z_]{1,40}"))
        .findFirst();
  }

  private <T> T call(Address oracle, Rpc<T> rpc) throws PortException {
    try {
      return rpc.call(
          OracleAuditsGrpc.newBlockingV2Stub(links.channel(members, oracle))
              .withDeadlineAfter(TIMEOUT));
    } catch (StatusException e) {
      throw Wire.failed("oracle " + oracle, e);
    }
  }
}
