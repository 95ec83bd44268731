/** Turns training data into a fine-tuning. */
@NullMarked
package network.assay.coordinator.client.finetune.internal.plan;

import org.jspecify.annotations.NullMarked;
