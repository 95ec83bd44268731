/** Statistics of the network's sales, payments, refunds and slashes, from settled jobs. */
@org.jspecify.annotations.NullMarked
package network.assay.coordinator.app.figures;
