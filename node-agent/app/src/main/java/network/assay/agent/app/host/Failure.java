package network.assay.agent.app.host;

import java.util.regex.Pattern;
import network.assay.agent.execute.container.GpuPool;
import network.assay.contracts.support.PrintableText;

/** A failed self-test, in one line. */
public record Failure(String subject, String cause, String remedy) {
  /** After a failed start, runc logs many warnings about its own cleanup. */
  private static final Pattern CLEANUP_WARNING =
      Pattern.compile(
          "time=\"[^\"]*\" level=warning msg=\"Failed to remove cgroup[^\"]*\"( error=\"[^\"]*\")?");

  public Failure {
    cause = CLEANUP_WARNING.matcher(cause).replaceAll("");
    cause = PrintableText.of(cause.strip(), " ").replaceAll(" +", " ").replaceFirst("\\.$", "");
  }

  static Failure ofGpu(GpuPool.Card card, String cause) {
    return new Failure(
        card.uuid(),
        cause,
        "check that nvidia-smi works, and generate the CDI file again as docs/provide/sandbox.md shows");
  }

  String text() {
    return "The offer of %s is withdrawn, because its self-test failed: %s. To fix it, %s."
        .formatted(subject, cause, remedy);
  }
}
