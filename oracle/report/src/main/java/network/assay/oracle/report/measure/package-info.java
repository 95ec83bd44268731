/** Schedules an oracle's device tests and aggregates their results. */
@NullMarked
package network.assay.oracle.report.measure;

import org.jspecify.annotations.NullMarked;
