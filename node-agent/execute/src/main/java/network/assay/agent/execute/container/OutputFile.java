package network.assay.agent.execute.container;

import network.assay.contracts.protocol.Bytes32;

/**
 * An output file of a container.
 *
 * @param path the path relative to {@code /assay/out}
 * @param root the file's content root
 */
public record OutputFile(String path, long bytes, Bytes32 root) {}
