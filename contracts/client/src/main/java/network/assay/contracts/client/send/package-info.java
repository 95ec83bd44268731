/** Sends one key's transactions with a durable journal, fee replacement and decoded reverts. */
@NullMarked
package network.assay.contracts.client.send;

import org.jspecify.annotations.NullMarked;
