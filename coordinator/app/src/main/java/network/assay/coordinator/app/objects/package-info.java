/** Storage of large files by content root, with their uploads, quotas and deletion. */
@NullMarked
package network.assay.coordinator.app.objects;

import org.jspecify.annotations.NullMarked;
