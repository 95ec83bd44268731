/**
 * Reads training data in its usual formats and shapes, and previews what a model would learn from
 * it.
 */
@NullMarked
package network.assay.coordinator.client.finetune.internal;

import org.jspecify.annotations.NullMarked;
