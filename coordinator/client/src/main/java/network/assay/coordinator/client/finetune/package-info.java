/** LoRA fine-tuning: the data, the plan, the adapter and the tuned model. */
@NullMarked
package network.assay.coordinator.client.finetune;

import org.jspecify.annotations.NullMarked;
