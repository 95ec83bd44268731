package network.assay.coordinator.client.cli;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.text.TextInput;

/**
 * What a command line asks for.
 *
 * @param jobs one, or the parts of a large text
 * @param declaresOutputs whether a container must write certain files
 */
record Work(List<JobRequest> jobs, Optional<TextInput> text, boolean declaresOutputs) {
  static Work of(JobRequest job) {
    return new Work(List.of(job), Optional.empty(), true);
  }

  JobRequest single() {
    if (jobs.size() > 1) {
      throw new ConsumerException(
          "INPUT_SIZE",
          "This text needs %d jobs. Use assay run, which orders them within one --max-price."
              .formatted(jobs.size()));
    }
    return jobs.getFirst();
  }

  Work map(UnaryOperator<JobRequest> change) {
    return new Work(jobs.stream().map(change).toList(), text, declaresOutputs);
  }

  /**
   * The request with any names for output files, and with optional outputs if none are declared.
   * Agents and coordinators of the first release do not take it.
   */
  JobRequest lenient(JobRequest request) {
    return request
        .container()
        .map(job -> declaresOutputs ? job : ContainerOptions.withAnyOutput(job))
        .map(job -> request.running(job.with(ContainerFeature.FILE_NAMES)))
        .orElse(request);
  }
}
