package network.assay.testchain.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.protocol.work.Passages;
import network.assay.oracle.verify.receipt.RevealedResult;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks the tables in docs/reference/error-codes against the codes in the product's Java sources.
 */
class ErrorCodesTest {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final List<String> GROUPS =
      List.of("contracts", "coordinator", "node-agent", "oracle");

  private static final String LITERAL = "\"([A-Z][A-Z0-9_]+[A-Z0-9])\"";

  /** A single word counts as a code only where an error is built, since states look the same. */
  private static final String ERROR_ARGUMENT =
      "(?:(?:Exception|Refused|Problem)|(?:Refused(?:Exception)?|Refusals?)\\.\\w+|rejected)"
          + "\\(\\s*(?:\\d+,\\s*)?"
          + LITERAL;

  /** Literals with an underscore that are not error codes. */
  private static final Pattern NOT_A_CODE =
      Pattern.compile(
          String.join(
              "|",
              // A value in PEFT's configuration, and a placeholder in a hint.
              "CAUSAL_LM|YOUR_KEY",
              // Fields of a GPU's readings, and the outcomes of a stop request.
              "DCGM_FI_DEV_.*|REFUND_UNLESS_ACCEPTED|RUNS_ON",
              // Environment variables and system properties.
              "LC_ALL|COMPOSE_PROFILES|COMPOSE_PROJECT_NAME|SYSTEMD_EXEC_PID",
              "PYTORCH_ALLOC_CONF|THP_MEM_ALLOC_ENABLE",
              "NVIDIA_DRIVER_ROOT|MALLOC_ARENA_MAX|GLIBC_TUNABLES|(GLOO|NCCL)_SOCKET_IFNAME",
              "(ASSAY|HF|HUGGING|HUGGINGFACE|TRANSFORMERS|XDG|LLAMA|OMP|DOCKER|CONTAINERS|RESTIC)_.*",
              ".*_(PROXY|NUM_THREADS|CA_BUNDLE|OPTIONS)|SSL_CERT_FILE|CONSOLE_LOG_.*",
              "ETHERSCAN_API_KEY|VLLM_.*|REGISTRY_AUTH_FILE|(NVIDIA|CUDA)_VISIBLE_DEVICES",
              "CUDA_DEVICE_ORDER|PCI_BUS_ID|PET_.*|RAY_AUTH_.*",
              // Names that other specifications define, and placeholders in help texts.
              "(EV|NV|TPM[ST]|TDX(?=_\\d)|Q\\d)_.*|.*_ROLE(?<!WRONG_ROLE)|TD_QE|DOMAIN_SEPARATOR",
              "DELEGATION_MULTIPLE|PG_VERSION|UNIX_SECONDS|F8_E4M3|PROVIDER_KEY_FILE|PRETTY_NAME",
              // Conditions that an offer can fail, inside a NO_OFFER error.
              "COMPUTE_CAPABILITY|DEVICE_CLASS|GPU_COUNT|GPU_MODEL",
              // Outcomes, timeline entries and a claim's name.
              "PASSED_ON|IN_FLIGHT|STOP_ON_CHAIN|NOT_TAKEN|PROVED_WRONG|WRONG_OR_SILENT",
              "QE_IDENTITY_MATCH"));

  private static final Set<String> literals = new TreeSet<>();
  private static final Set<String> codes = new TreeSet<>();
  private static final Set<String> documented = new TreeSet<>();

  @BeforeAll
  static void readSources() throws IOException {
    for (String group : GROUPS) {
      try (Stream<Path> modules = Files.list(ROOT.resolve(group))) {
        for (Path sources : modules.map(module -> module.resolve("src/main/java")).toList()) {
          if (Files.isDirectory(sources)) {
            scan(sources);
          }
        }
      }
    }
    // These codes are built from enum constants.
    Stream.of(Passages.Reason.values()).map(reason -> "INPUT_" + reason).forEach(literals::add);
    Stream.of(RevealedResult.Says.values()).map(Enum::name).forEach(literals::add);
    literals.stream()
        .filter(literal -> literal.contains("_") && !NOT_A_CODE.matcher(literal).matches())
        .forEach(codes::add);
  }

  @BeforeAll
  static void readReference() throws IOException {
    for (Markdown page : Markdown.below(ROOT.resolve("docs/reference/error-codes"))) {
      for (String firstCell : Markdown.matches("(?m)^\\| (`[^|]+) \\| .+ \\|$", page.text())) {
        documented.addAll(Markdown.matches("`([^`]+)`", firstCell));
      }
    }
  }

  @Test
  void everyCodeIsDocumented() {
    assertThat(codes).contains("NO_OFFER", "DELETED", "CRL_STALE", "OUT_OF_TIME");
    assertThat(difference(codes, documented))
        .as(
            "Add these codes to docs/reference/error-codes, or to NOT_A_CODE if they are not errors")
        .isEmpty();
  }

  @Test
  void everyDocumentedCodeExists() {
    assertThat(difference(documented, literals))
        .as("Remove these codes from docs/reference/error-codes, because no source file has them")
        .isEmpty();
  }

  private static void scan(Path sources) throws IOException {
    try (Stream<Path> files = Files.walk(sources)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
        String source = Files.readString(file);
        literals.addAll(Markdown.matches(LITERAL, source));
        codes.addAll(Markdown.matches(ERROR_ARGUMENT, source));
      }
    }
  }

  private static List<String> difference(Set<String> all, Set<String> excluded) {
    return all.stream().filter(code -> !excluded.contains(code)).toList();
  }
}
