package network.assay.oracle.inference.sealed;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.verify.inference.EnclaveCheck;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The folder {@code evidence} of a proxy. A file is named after its enclave and the time of its
 * evidence, so a receipt needs no reference to it, and one that is fetched after a crash finds it
 * too.
 */
public final class ProofFolder {
  private static final Pattern NAME = Pattern.compile("0x[0-9a-f]{64}-(\\d{1,13})\\.json");
  private static final int FILE_BYTES_MAX = 1 << 20;

  private final Path folder;

  /** The folder beside a proxy's folder of receipts. */
  public ProofFolder(Path receiptFolder) {
    this.folder = receiptFolder.toAbsolutePath().normalize().resolveSibling("evidence");
  }

  /** The folder of the proxy that stored this receipt's file. */
  public static ProofFolder ofReceipt(Path file) throws IOException {
    return new ProofFolder(file.toRealPath().resolveSibling("."));
  }

  /** The file is on disk when this returns. */
  public void add(Bytes32 enclave, long madeAtS, EnclaveProof proof) throws IOException {
    JsonMapper json = JsonMapper.shared();
    Path file = folder.resolve(enclave.hex() + "-" + madeAtS + ".json");
    AtomicWriter.PRIVATE.write(file, json.writeValueAsBytes(proof.addTo(json.createObjectNode())));
  }

  /** The newest evidence of the receipt's enclave that was valid at the time of its request. */
  public Optional<EnclaveProof> find(InferenceReceipt receipt) throws IOException {
    if (receipt.countersignature().isEmpty()) {
      return Optional.empty();
    }
    String enclave = receipt.countersignature().get().enclave().digest(receipt.domain()).hex();
    long requestedAtS = receipt.request().message().issuedAt();
    Optional<Stored> newest =
        list().stream()
            .filter(stored -> stored.file().getFileName().toString().startsWith(enclave))
            .filter(stored -> EnclaveCheck.isCurrent(stored.madeAtS(), requestedAtS))
            .max(Comparator.comparingLong(Stored::madeAtS));
    return newest.isEmpty() ? Optional.empty() : read(newest.get().file());
  }

  private static Optional<EnclaveProof> read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return EnclaveProof.in(JsonMapper.shared().readTree(in.readNBytes(FILE_BYTES_MAX)));
    } catch (JacksonException | ProtocolException e) {
      throw new IOException(file + ": it is damaged", e);
    }
  }

  public void deleteOlder(Instant time) throws IOException {
    for (Stored stored : list()) {
      if (stored.madeAtS() < time.getEpochSecond()) {
        Files.delete(stored.file());
      }
    }
  }

  private record Stored(Path file, long madeAtS) {}

  private List<Stored> list() throws IOException {
    List<Stored> found = new ArrayList<>();
    if (Files.isDirectory(folder)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
        for (Path file : files) {
          Matcher name = NAME.matcher(file.getFileName().toString());
          if (name.matches()) {
            found.add(new Stored(file, Long.parseLong(name.group(1))));
          }
        }
      }
    }
    return found;
  }
}
