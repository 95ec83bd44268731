package network.assay.agent.runtime.container.engine;

import java.util.regex.Pattern;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.EndReason;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.FileNames;

/** Builds the messages that explain why a container ended, including any limit that it hit. */
public final class EndMessages {
  /** Matches the errors of runc, podman and Docker for a bad command, directory, user or mount. */
  private static final Pattern ABOUT_THE_JOB =
      Pattern.compile(
          String.join(
              "|",
              "(container process|container init|process caused): exec: ",
              "workdir \\\\?\"",
              "chdir to cwd",
              "unable to find (user|group)",
              "no command (specified|or entrypoint)",
              "error mounting .*not a directory"),
          Pattern.CASE_INSENSITIVE);

  private EndMessages() {}

  /**
   * Returns whether the engine's error message points to a mistake in the job. {@code ControlRuns}
   * must still check that the host is not the cause.
   */
  public static boolean isAboutTheJob(String complaint) {
    return ABOUT_THE_JOB.matcher(complaint).find();
  }

  /** Explains why a container did not start, given its engine's error message. */
  public static String notStarted(ContainerSpec spec, String complaint) {
    boolean notFound =
        complaint.contains("executable file not found")
            || complaint.matches("(?s).*exec: .*no such file or directory.*");
    return notFound ? notFound(spec) : "the command cannot be started: " + complaint;
  }

  public static String notFound(ContainerSpec spec) {
    if (spec.argv().isEmpty() || spec.options().has(ContainerFeature.KEEP_ENTRYPOINT)) {
      return "the image's ENTRYPOINT or command was not found in the image";
    }
    String program = spec.argv().getFirst();
    return "the program "
        + FileNames.quoted(program)
        + " was not found in the image"
        + (program.startsWith("-") ? "; these arguments replaced the image's ENTRYPOINT" : "");
  }

  public static String of(EndReason reason, int exitCode, ContainerLimits limits) {
    return switch (reason) {
      case EXITED -> "the container ended with exit code " + exitCode;
      case OUT_OF_MEMORY ->
          "the container needed more than %s bytes of memory and was killed"
              .formatted(limits.memoryBytes());
      case TIMED_OUT -> "the container ran longer than " + limits.timeMs() + " ms and was killed";
      case TOO_MANY_PROCESSES ->
          "the container needed more than " + limits.pidsMax() + " processes";
      case DISK_FULL ->
          "the container needed more than %s bytes or %s files of disk"
              .formatted(limits.diskBytes(), limits.filesMax());
      case LOG_FLOOD ->
          "the container wrote more than %s bytes to its log and was killed"
              .formatted(limits.logBytesMax());
      case ENDED -> "the container's paid time ran out";
      case KILLED -> "the container was stopped from outside";
      case DEVICE_MISSING -> "a requested device is missing in the container";
      case IMAGE_MISMATCH,
          IMAGE_MISSING,
          INPUT_MISMATCH,
          OUTPUT_REFUSED,
          UNSUPPORTED,
          NOT_STARTED ->
          "nothing ran";
    };
  }
}
