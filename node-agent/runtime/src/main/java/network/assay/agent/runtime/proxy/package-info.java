/**
 * Ways through the wall of a container that has no network: out, a forward proxy that listens
 * inside its network namespace and connects from outside, to what was listed and to nothing else;
 * in, a port of this machine that leads to a port inside.
 *
 * <p>To read in this order: {@code EgressPolicy} (what the operator allows), {@code EgressPlan}
 * (what the container sees), {@code EgressFilter} (who is let out), {@code EgressProxy}, {@code
 * ServedPorts}; {@code Relay} is what both share.
 */
@NullMarked
package network.assay.agent.runtime.proxy;

import org.jspecify.annotations.NullMarked;
