package network.assay.agent.execute;

import network.assay.contracts.protocol.Bytes32;

/**
 * A durable record of the messages that the device key may sign only once, which prevents
 * conflicting signatures.
 */
@FunctionalInterface
public interface SignOnce {

  /**
   * Durably records that {@code digest} is the message signed for this slot. Repeating the call
   * with the same digest is allowed.
   *
   * @param slot the name of a message that may be signed only once, such as {@code WorkCommit/17}
   * @throws AlreadySignedException if the slot holds another digest
   */
  void reserve(String slot, Bytes32 digest);

  /** Thrown on an attempt to sign a second, different message under the same slot name. */
  final class AlreadySignedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public AlreadySignedException(String slot, Bytes32 got, Bytes32 want) {
      super(slot + " was signed already: got " + got + ", expected " + want);
    }
  }
}
