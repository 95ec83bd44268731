/** The AnswerRouter, through which contracts ask a model. */
@NullMarked
package network.assay.contracts.client.answers;

import org.jspecify.annotations.NullMarked;
