/** The formats of inference that every role shares. They need no native library. */
@NullMarked
package network.assay.oracle.inference;

import org.jspecify.annotations.NullMarked;
