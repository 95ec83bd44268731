package network.assay.oracle.node.inference;

import java.util.List;

/**
 * What stopping this oracle would cost the inference market.
 *
 * @param stopsSales whether a model that is on sale would lose its quorum
 * @param costs sentences for the operator
 */
public record StopCost(boolean stopsSales, List<String> costs) {}
