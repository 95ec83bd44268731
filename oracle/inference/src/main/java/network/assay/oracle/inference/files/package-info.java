/** Hashes and disk space of model files. */
@NullMarked
package network.assay.oracle.inference.files;

import org.jspecify.annotations.NullMarked;
