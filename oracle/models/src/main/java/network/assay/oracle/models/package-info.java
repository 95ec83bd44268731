/** Model files: download, conversion, tokenizers and reference runs. */
@NullMarked
package network.assay.oracle.models;

import org.jspecify.annotations.NullMarked;
