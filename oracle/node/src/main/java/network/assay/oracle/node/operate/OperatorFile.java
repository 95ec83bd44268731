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
 * The running node's URL and access token, stored as {@code operator.json} (mode 600) in the data
 * folder and rewritten at every start. The token keeps out web pages in a local browser, which can
 * reach the port but cannot read the file.
 */
public record OperatorFile(URI url, String token) {
  private static final String NAME = "operator.json";
  private static final SecureRandom RANDOM = new SecureRandom();

  public static String freshToken() {
    byte[] secret = new byte[32];
    RANDOM.nextBytes(secret);
    return Hex.encode(secret);
  }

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
