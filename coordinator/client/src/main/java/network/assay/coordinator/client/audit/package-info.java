/**
 * Lets a consumer test the providers of unverified containers. The consumer pays for the tests, and
 * the results stay private (decision 0018).
 */
@org.jspecify.annotations.NullMarked
package network.assay.coordinator.client.audit;
