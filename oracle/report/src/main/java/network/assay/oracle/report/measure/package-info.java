/** When an oracle tests devices, and how it adds up the results. */
@NullMarked
package network.assay.oracle.report.measure;

import org.jspecify.annotations.NullMarked;
