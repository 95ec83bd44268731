package network.assay.oracle.node.dispute;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.service.dispute.EvidenceFiles;
import network.assay.contracts.service.dispute.Reveals;
import network.assay.contracts.service.dispute.SignedStructs;
import network.assay.contracts.service.dispute.TlsKey;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.EvidenceList;
import network.assay.contracts.wire.EvidencePart;
import network.assay.contracts.wire.EvidencePartQuery;
import network.assay.contracts.wire.EvidenceQuery;
import network.assay.contracts.wire.EvidenceUpload;
import network.assay.contracts.wire.OracleDisputesGrpc;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.TlsKeyQuery;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.evidence.AppealEvidence;
import network.assay.oracle.node.store.DisputeFiles;
import org.springframework.util.function.SingletonSupplier;

/** Serves a job's evidence to authorized callers, and accepts the provider's evidence file. */
final class EvidenceService extends OracleDisputesGrpc.OracleDisputesImplBase {
  /**
   * How long the file copy of this oracle's evidence is kept. Each list request rebuilds the copy.
   */
  private static final long COPY_KEEP_S = 3_600;

  private final Inquiry.Tools tools;
  private final EvidencePolicy policy;
  private final Supplier<SignedStruct> tlsKey;
  private final Semaphore copyPermits = new Semaphore(2, true);

  EvidenceService(Inquiry.Tools tools, EvidencePolicy policy, Bytes32 pin) {
    this.tools = tools;
    this.policy = policy;
    this.tlsKey =
        SingletonSupplier.of(
            () -> SignedStructs.sign(new TlsKey(pin), tools.domain(), tools.key()));
  }

  @Override
  public void getTlsKey(TlsKeyQuery query, StreamObserver<SignedStruct> response) {
    Refusal.respond(response, tlsKey);
  }

  @Override
  public void listEvidence(EvidenceQuery query, StreamObserver<EvidenceList> response) {
    Refusal.respond(
        response,
        () ->
            list(
                policy.check(query.getAccess(), query.getGrant()).verdict(),
                query.getDrawRevealsList()));
  }

  private EvidenceList list(ReportedVerdict verdict, List<SignedStruct> callerReveals) {
    long jobId = verdict.jobId();
    Committee committee = tools.chain().committee(verdict.job().epoch());
    Eip712Domain domain = tools.chain().domains().ofCommittee();
    Map<Address, SignedStruct> reveals = Reveals.byMember(callerReveals, jobId, committee, domain);
    reveals.putAll(Reveals.byMember(copyOwnEvidence(jobId), jobId, committee, domain));
    return tools
        .store()
        .inTransaction(tx -> {
          DisputeFiles.putReveals(tx, jobId, reveals, keepUntilS(verdict));
          Map<DisputeFiles.Origin, ByteString> hashes = DisputeFiles.hashes(tx, jobId);
          return EvidenceList.newBuilder()
              .addAllDrawReveals(DisputeFiles.reveals(tx, jobId))
              .addAllFileHashes(
                  Stream.of(DisputeFiles.Origin.values())
                      .map(origin -> hashes.getOrDefault(origin, ByteString.EMPTY))
                      .toList())
              .build();
        });
  }

  /** Stores this oracle's evidence as a file, and returns the signed sample seeds in that file. */
  private List<SignedStruct> copyOwnEvidence(long jobId) {
    copyPermits.acquireUninterruptibly();
    try {
      Optional<AppealEvidence> own =
          tools.store().inTransaction(tx -> AppealEvidence.of(tx, jobId));
      own.ifPresent(evidence -> store(jobId, EvidenceFiles.parts(evidence.toBytes())));
      return own.map(AppealEvidence::signedReveals).orElse(List.of());
    } finally {
      copyPermits.release();
    }
  }

  private void store(long jobId, List<EvidencePart> parts) {
    long keepUntilS = tools.chain().head().timestampS() + COPY_KEEP_S;
    tools
        .store()
        .inTransaction(tx -> {
          if (!parts
              .getFirst()
              .getFileHash()
              .equals(DisputeFiles.hashes(tx, jobId).get(DisputeFiles.Origin.COMMITTEE))) {
            parts.forEach(part ->
                DisputeFiles.put(tx, jobId, DisputeFiles.Origin.COMMITTEE, part, keepUntilS));
          }
          return true;
        });
  }

  @Override
  public void getEvidencePart(EvidencePartQuery query, StreamObserver<EvidencePart> response) {
    Refusal.respond(
        response,
        () -> {
          long jobId = policy.check(query.getAccess(), query.getGrant()).verdict().jobId();
          return tools
              .store()
              .inTransaction(
                  tx -> DisputeFiles.part(tx, jobId, query.getFileHash(), query.getIndex()))
              .orElseThrow(() ->
                  new Refusal(
                      Status.Code.NOT_FOUND,
                      "UNKNOWN_FILE",
                      "This oracle does not hold that file."));
        });
  }

  @Override
  public void putEvidencePart(EvidenceUpload upload, StreamObserver<Accepted> response) {
    Refusal.respond(
        response,
        () -> {
          EvidencePart part = EvidenceFiles.checked(upload.getPart());
          EvidencePolicy.Allowed allowed =
              policy.check(upload.getAccess(), SignedStruct.getDefaultInstance());
          if (!allowed.isDevice()) {
            throw new Refusal(
                Status.Code.PERMISSION_DENIED,
                "NOT_ALLOWED",
                "Only the job's device may upload, while a case is open.");
          }
          ReportedVerdict verdict = allowed.verdict();
          return tools
              .store()
              .inTransaction(tx -> {
                DisputeFiles.put(
                    tx, verdict.jobId(), DisputeFiles.Origin.PROVIDER, part, keepUntilS(verdict));
                return Accepted.getDefaultInstance();
              });
        });
  }

  private long keepUntilS(ReportedVerdict verdict) {
    return verdict.challengeUntil() + tools.keepS();
  }
}
