package network.assay.coordinator.client.cli.proxy;

import static network.assay.contracts.support.AtomicWriter.Option.FLUSH_FILE;
import static network.assay.contracts.support.AtomicWriter.Option.NEVER_REPLACE;
import static network.assay.contracts.support.AtomicWriter.Option.OWNER_ONLY;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.support.AtomicWriter;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.oracle.inference.sealed.ProofFolder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

/** {@code assay proxy export}. It only reads the proxy's folder, so the proxy may be running. */
@Command(
    name = "export",
    description =
        "Write a sealed receipt, its TEE's evidence and its model's manifest into one file, which"
            + " anyone can check with assay verify.")
final class ExportCommand implements Callable<Integer> {
  private static final Pattern ID = Pattern.compile("(?:[a-z]+[-_])?(?:0x)?([0-9a-f]{64})");
  private static final List<String> TEXT_FIELDS = List.of("payload", "output", "cachedTokens");

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "RECEIPT",
      description = "The receipt's id, its chat response's id, or its file in the proxy's folder.")
  private String named = "";

  @Option(names = "--out", required = true, paramLabel = "FILE", description = "A new file.")
  private Path out = Path.of("");

  @Option(names = "--no-text", description = "Leave out the prompt and the answer.")
  private boolean withoutText;

  @Mixin private KeyCommands.Common common = new KeyCommands.Common();

  @Override
  public Integer call() {
    if (!spec.parent().commandLine().getParseResult().matchedOptions().isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "Put options last, as in: assay proxy export ID --data FOLDER");
    }
    ObjectNode document = withProof(receiptFile());
    if (withoutText) {
      document.remove(TEXT_FIELDS);
    }
    write(document);
    boolean hasText = document.has("payload");
    Output.print(
        spec,
        common.json,
        Map.of("file", out.toAbsolutePath().toString(), "text", hasText),
        "Wrote %s, %s the prompt and the answer. Check it with: assay verify %1$s --attestation-policy FILE"
            .formatted(out, hasText ? "WITH" : "without"));
    return 0;
  }

  private Path receiptFile() {
    Matcher id = ID.matcher(named);
    return id.matches()
        ? common.data.resolve("receipts").resolve("0x" + id.group(1) + ".json")
        : Path.of(named);
  }

  private static ObjectNode withProof(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      InferenceReceipt receipt =
          InferenceReceipt.parse(in.readNBytes(InferenceReceipt.BYTES_MAX + 1));
      return ProofFolder.ofReceipt(file)
          .find(receipt)
          .orElseThrow(() -> noEvidence(receipt))
          .addTo(receipt.toTree());
    } catch (NoSuchFileException e) {
      throw new ConsumerException(
          "NO_SUCH_FILE", "There is no " + file + ". For another proxy, add --data FOLDER.", e);
    } catch (IOException e) {
      throw ConsumerException.unreadable(file, e);
    } catch (ProtocolException e) {
      throw new ConsumerException(
          "BAD_RECEIPT", file + " is not an inference receipt (" + e.getMessage() + ").", e);
    }
  }

  private static ConsumerException noEvidence(InferenceReceipt receipt) {
    return new ConsumerException(
        "NO_STORED_EVIDENCE",
        receipt.request().message().sealed()
            ? "No evidence is stored beside this receipt. It was moved out of the proxy's folder, or bought with release 0.6.0 or earlier. Check it with assay verify --on-chain."
            : "This request was not sealed, so it has no evidence. Share its receipt as it is.");
  }

  private void write(ObjectNode document) {
    try {
      AtomicWriter.with(OWNER_ONLY, FLUSH_FILE, NEVER_REPLACE)
          .write(out, document.toPrettyString());
    } catch (FileAlreadyExistsException e) {
      throw new ConsumerException("CANNOT_WRITE", out + " exists. Choose another --out.", e);
    } catch (IOException e) {
      throw new ConsumerException("CANNOT_WRITE", "Cannot write " + out + ": " + e, e);
    }
  }
}
