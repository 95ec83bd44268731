/** What a consumer has spent, by day and by model. */
@NullMarked
package network.assay.coordinator.client.usage.internal;

import org.jspecify.annotations.NullMarked;
