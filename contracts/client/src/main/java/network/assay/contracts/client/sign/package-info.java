/** Signs transactions and 32-byte digests with secp256k1 keys. */
@NullMarked
package network.assay.contracts.client.sign;

import org.jspecify.annotations.NullMarked;
