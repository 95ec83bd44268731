package network.assay.oracle.node.operate;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.service.Json;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.node.error.OracleProblem;

/**
 * The running node's URL and token: {@code operator.json} in the data folder, mode 600, new at
 * every start. A web page in a browser on the same machine can reach the port, but not the file.
 */
public record OperatorFile(URI url, String token) {
  private static final String NAME = "operator.json";
  private static final SecureRandom RANDOM = new SecureRandom();

  /** Generates a random token of 32 bytes, in hex. */
  public static String freshToken() {
    byte[] secret = new byte[32];
    RANDOM.nextBytes(secret);
    return Hex.encode(secret);
  }

  /** Writes the file, replacing that of an earlier start. */
  public void write(Path dataFolder) {
    try {
      AtomicWriter.PRIVATE.write(dataFolder.resolve(NAME), Json.writePretty(this).getBytes(UTF_8));
    } catch (IOException e) {
      throw new OracleProblem(
          "cannot write " + dataFolder.resolve(NAME) + ": " + e.getMessage(), e);
    }
  }

  /** Reads the file of the node that most recently started with this data folder. */
  public static OperatorFile read(Path dataFolder) {
    Path file = dataFolder.resolve(NAME);
    try {
      return Json.read(Files.readString(file), OperatorFile.class, file.toString());
    } catch (NoSuchFileException e) {
      throw new OracleProblem(
          "No node is running with the data folder %s. Start it with assay oracle up."
              .formatted(dataFolder),
          e);
    } catch (IOException e) {
      throw new OracleProblem("cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  @Override
  public String toString() {
    return "OperatorFile(" + url + ")";
  }
}
