/** Each role as a process, with the files that its {@code init} writes. */
@NullMarked
package network.assay.testchain.bench.busy.roles;

import org.jspecify.annotations.NullMarked;
