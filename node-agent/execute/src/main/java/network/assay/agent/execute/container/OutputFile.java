package network.assay.agent.execute.container;

import network.assay.contracts.protocol.Bytes32;

/**
 * An output file of a container.
 *
 * @param path the path relative to {@code /assay/out}
 * @param root the Merkle root of the file's content
 */
public record OutputFile(String path, long bytes, Bytes32 root) {}
