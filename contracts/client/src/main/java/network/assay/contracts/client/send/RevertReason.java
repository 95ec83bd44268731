package network.assay.contracts.client.send;

import java.util.List;

/**
 * The reason why a contract call reverted.
 *
 * @param name a custom error's name, Error or Panic for Solidity's built-in errors, Unknown for an
 *     unregistered selector, or None if there is no revert data
 * @param args the error's arguments as text, in order
 * @param data the raw revert data as 0x-prefixed hexadecimal
 */
public record RevertReason(String name, List<String> args, String data) {
  public RevertReason {
    args = List.copyOf(args);
  }

  /** Creates a reason that this client determined itself, without revert data. */
  public static RevertReason own(String name, String... args) {
    return new RevertReason(name, List.of(args), "0x");
  }

  @Override
  public String toString() {
    return name + "(" + String.join(", ", args) + ")";
  }
}
