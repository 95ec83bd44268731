/** Typed access to hourly reports, device classes, feeds, reward roots and sponsorships. */
@NullMarked
package network.assay.contracts.client.reports;

import org.jspecify.annotations.NullMarked;
