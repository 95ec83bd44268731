/** What a third party needs beside a sealed receipt to check its TEE. */
@NullMarked
package network.assay.oracle.inference.sealed;

import org.jspecify.annotations.NullMarked;
