/** Judges and delivers the answers to contracts' questions. */
@NullMarked
package network.assay.oracle.node.inference.questions;

import org.jspecify.annotations.NullMarked;
