package network.assay.oracle.collateral.service;

import java.util.List;
import network.assay.oracle.collateral.CollateralItem;

/** A deferred request for collateral from a vendor's service. */
public interface Question {
  /**
   * Sends the request and returns the fetched items.
   *
   * @param notes receives a message for each part that could not be fetched
   * @throws network.assay.oracle.collateral.CollateralException if the request fails entirely
   */
  List<CollateralItem> ask(List<String> notes);
}
