package network.assay.agent.execute.container;

import network.assay.contracts.protocol.Bytes32;

/**
 * A file that a container finds below {@code /assay/in}, read-only.
 *
 * @param path relative to that folder
 * @param root content root (docs/PROTOCOL.md §3); checked while it is copied
 */
public record InputFile(String path, long bytes, Bytes32 root) {
  public InputFile {
    ArgumentRules.requirePath("an input", path);
    if (bytes < 0) {
      throw new IllegalArgumentException("expected an input of 0 bytes or more, got " + bytes);
    }
  }
}
