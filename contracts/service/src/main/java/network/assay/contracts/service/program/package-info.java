/** Stores and transfers the files of programs' jobs. */
@NullMarked
package network.assay.contracts.service.program;

import org.jspecify.annotations.NullMarked;
