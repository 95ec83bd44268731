package network.assay.agent.runtime.container;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.contracts.support.AtomicWriter;

/**
 * The file that says that a run has started.
 *
 * @param specHash tells a resumed run from another one with the same id
 */
record StartRecord(String specHash, long wallMs) {
  static Optional<StartRecord> read(RunFolder folder) throws IOException {
    return StateFiles.read(folder.begun())
        .map(text -> text.split(" ", -1))
        .map(parts -> new StartRecord(parts[0], Long.parseLong(parts[1])));
  }

  static void write(RunFolder folder, ContainerSpec spec) throws IOException {
    AtomicWriter.STATE.write(folder.begun(), hash(spec) + " " + System.currentTimeMillis());
  }

  boolean isOf(ContainerSpec spec) {
    return specHash.equals(hash(spec));
  }

  private static String hash(ContainerSpec spec) {
    try {
      byte[] text = spec.identity().getBytes(StandardCharsets.UTF_8);
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every Java platform has SHA-256.", e);
    }
  }
}
