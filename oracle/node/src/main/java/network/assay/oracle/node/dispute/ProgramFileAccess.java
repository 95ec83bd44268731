package network.assay.oracle.node.dispute;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.service.dispute.EvidenceAccess;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.chain.JobOnChain;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.evidence.AppealEvidence;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.program.FileAccess;
import network.assay.oracle.verify.ChainJob;

/** Controls access to the files of a program job, using the access rules for job evidence. */
final class ProgramFileAccess implements FileAccess {
  private final Inquiry.Tools tools;
  private final EvidencePolicy policy;
  private final Map<Long, ChainJob> certifiedJobs =
      Collections.synchronizedMap(BoundedMap.lru(1_024));

  ProgramFileAccess(Inquiry.Tools tools, EvidencePolicy policy) {
    this.tools = tools;
    this.policy = policy;
  }

  /**
   * Authorizes an upload and returns the job. The caller must be the job's device. The job must be
   * a program job whose committee certificate this oracle holds, or have an open appeal case.
   */
  @Override
  public ChainJob checkUpload(SignedStruct access) {
    long jobId = EvidenceAccess.fromWords(Wire.words(access).words()).jobId();
    Address caller = policy.caller(access);
    ChainJob job = find(jobId).orElseThrow(EvidencePolicy::denied);
    if (!job.device().equals(caller)) {
      throw EvidencePolicy.denied();
    }
    if (certifiedJobs.containsKey(jobId) || isCertifiedProgram(jobId)) {
      certifiedJobs.put(jobId, job);
    } else if (!policy.isOpen(jobId)) {
      throw Refusal.notNow("NOT_DRAWN", "Send this oracle the certificate first.");
    }
    return job;
  }

  private Optional<ChainJob> find(long jobId) {
    return Optional.ofNullable(certifiedJobs.get(jobId))
        .or(() -> ReportedVerdict.of(tools.chain(), jobId).map(ReportedVerdict::job))
        .or(() -> tools.chain().job(jobId).map(JobOnChain::job));
  }

  private boolean isCertifiedProgram(long jobId) {
    return tools
        .store()
        .inTransaction(tx -> AppealEvidence.of(tx, jobId))
        .filter(own -> JobSpec.parse(EvidenceBundle.parse(own.bundle()).spec()).isReplayed())
        .isPresent();
  }

  @Override
  public long checkDownload(SignedStruct access, SignedStruct grant) {
    return policy.check(access, grant).verdict().jobId();
  }

  @Override
  public boolean isNeeded(long jobId, long nowS) {
    if (policy.isOpen(jobId)) {
      return true;
    }
    Optional<ReportedVerdict> verdict = ReportedVerdict.of(tools.chain(), jobId);
    if (verdict.isPresent()) {
      return nowS <= verdict.get().challengeUntil() + tools.keepS();
    }
    return tools.chain().job(jobId).filter(job -> job.liable(nowS)).isPresent();
  }
}
