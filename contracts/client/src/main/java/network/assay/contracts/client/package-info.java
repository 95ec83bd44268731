/** Access to the blockchain. Start reading at {@code rpc}, then {@code follow} and {@code send}. */
@NullMarked
package network.assay.contracts.client;

import org.jspecify.annotations.NullMarked;
