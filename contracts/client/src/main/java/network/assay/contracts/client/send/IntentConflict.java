package network.assay.contracts.client.send;

/** The journal already has an intent with this id but different content. */
public final class IntentConflict extends RuntimeException {
  IntentConflict(String id) {
    super("the intent " + id + " was submitted before with another receiver, value or data");
  }
}
