package network.assay.agent.execute.container;

/** Why a container ended or never started. Only {@link #EXITED} with code 0 is a success. */
public enum EndReason {
  /** The container exited by itself, with any exit code. */
  EXITED,
  /** The kernel killed one of the container's processes for lack of memory. */
  OUT_OF_MEMORY,
  /** The container exceeded its time limit and was killed. */
  TIMED_OUT,
  /** The container reached its process limit and then failed. */
  TOO_MANY_PROCESSES,
  /** The container reached its disk limit, in bytes or files, and then failed. */
  DISK_FULL,
  /** The container exceeded its log limit and was killed. */
  LOG_FLOOD,
  /** The image does not match its digest, so nothing ran. */
  IMAGE_MISMATCH,
  /** The image could not be found or pulled, so nothing ran. */
  IMAGE_MISSING,
  /** An input does not match its content root, so nothing ran. */
  INPUT_MISMATCH,
  /** The container succeeded, but its files do not match the declared outputs. */
  OUTPUT_REFUSED,
  /** A requested device is missing in the container. */
  DEVICE_MISSING,
  /** This sandbox cannot enforce the specification, so nothing ran. */
  UNSUPPORTED,
  /** The command could not be started, because it is missing or not executable. */
  NOT_STARTED,
  /** The container's paid time ended. The outputs that it had written are kept. */
  ENDED,
  /** The container was stopped by the provider, a cancellation or another process. */
  KILLED
}
