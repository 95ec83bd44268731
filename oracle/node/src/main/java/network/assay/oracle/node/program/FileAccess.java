package network.assay.oracle.node.program;

import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.verify.ChainJob;

/** Decides who may write and read the files of a program's job, and how long they are kept. */
public interface FileAccess {
  /** Returns the job whose files the signer may upload, or throws a refusal. */
  ChainJob checkUpload(SignedStruct access);

  /** Returns the id of the job whose files the signer may read, or throws a refusal. */
  long checkDownload(SignedStruct access, SignedStruct grant);

  /** Whether the job can still get a verdict or a case. */
  boolean isNeeded(long jobId, long nowS);
}
