package network.assay.coordinator.app.web;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.admission.Resource;
import network.assay.contracts.protocol.admission.Resources;

/**
 * What a container job runs, for its page.
 *
 * @param line the command, quoted as for a shell; empty if the image's own command runs
 */
public record JobCommand(String line, String image, String limits) {
  private static final Pattern PLAIN_WORD = Pattern.compile("[A-Za-z0-9_@%+=:,./-]+");

  /** Empty for other workloads, and for a job whose specification is not stored here. */
  static Optional<JobCommand> of(String spec) {
    return spec.isEmpty()
        ? Optional.empty()
        : JobSpec.parse(spec.getBytes(StandardCharsets.UTF_8)).container().map(JobCommand::of);
  }

  private static JobCommand of(ContainerJob job) {
    Resources needs = Resources.of(job.limits()).with(Resource.GPUS, job.gpus());
    return new JobCommand(
        job.argv().stream().map(JobCommand::quoted).collect(Collectors.joining(" ")),
        job.imageName().isEmpty() ? job.image() : job.imageName() + "@" + job.image(),
        Stream.of(Resource.GPUS, Resource.CPU, Resource.MEMORY, Resource.DISK, Resource.TIME)
            .filter(resource -> needs.get(resource).orElse(0) > 0)
            .map(resource -> resource.describe(needs.get(resource).orElseThrow()))
            .collect(Collectors.joining(", ")));
  }

  private static String quoted(String word) {
    return PLAIN_WORD.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
