package network.assay.coordinator.client.service.internal;

import java.math.BigInteger;
import java.net.URI;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.Address;

/**
 * What a service's owner wants. Commands write it, and the running command follows it.
 *
 * @param change counts the owner's changes
 * @param revision the id of what runs on its machines
 * @param budget for all its rentals since its first start, in token base units
 * @param priceMax of a machine's second
 * @param unhealthyMaxS how long a machine may fail its health check while its provider answers
 * @param options those that gave these values, for the next update
 */
public record Definition(
    long change,
    URI coordinator,
    Address wallet,
    String revision,
    int replicas,
    BigInteger budget,
    BigInteger priceMax,
    long startTimeoutS,
    long unhealthyMaxS,
    boolean stopped,
    Map<String, List<String>> options) {

  public Definition stoppedAt(String id) {
    return new Definition(
        change + 1,
        coordinator,
        wallet,
        id,
        replicas,
        budget,
        priceMax,
        startTimeoutS,
        unhealthyMaxS,
        true,
        options);
  }

  public Definition running(String id) {
    return new Definition(
        change,
        coordinator,
        wallet,
        id,
        replicas,
        budget,
        priceMax,
        startTimeoutS,
        unhealthyMaxS,
        false,
        options);
  }
}
