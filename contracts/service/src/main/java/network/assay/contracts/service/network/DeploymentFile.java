package network.assay.contracts.service.network;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.ConfigProblem;

/** The file with a deployment's contract addresses, also called the address book. */
public final class DeploymentFile {
  private static final int BYTES_MAX = 4 << 20;

  private DeploymentFile() {}

  public static Deployment read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return Deployment.parse(in.readNBytes(BYTES_MAX));
    } catch (IOException e) {
      throw new ConfigProblem(
          "Cannot read the address book %s: %s".formatted(file, e.getMessage()), e);
    } catch (ProtocolException e) {
      throw new ConfigProblem(
          "The address book %s is invalid: %s".formatted(file, e.getMessage()), e);
    }
  }
}
