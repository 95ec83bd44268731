package network.assay.agent.execute.container;

import network.assay.contracts.protocol.ContainerJob;

/**
 * What is taken from below {@code /assay/out} at the end: a regular file, or all regular files
 * below a folder. Anything else there (links, pipes, devices) makes the whole result refused; what
 * was not declared stays behind.
 *
 * @param path relative to that folder, or "." for all of it
 * @param filesMax at most so many files
 * @param bytesMax at most so many bytes, all files together
 */
public record OutputRule(String path, int filesMax, long bytesMax) {
  public static final int FILES_MAX = 10_000;

  public OutputRule {
    if (!path.equals(ContainerJob.Output.EVERYTHING)) {
      ArgumentRules.requirePath("an output", path);
    }
    if (filesMax < 1 || filesMax > FILES_MAX || bytesMax < 0) {
      throw new IllegalArgumentException(
          "An output must allow 1 to %s files and 0 bytes or more, but allows %s and %s."
              .formatted(FILES_MAX, filesMax, bytesMax));
    }
  }
}
