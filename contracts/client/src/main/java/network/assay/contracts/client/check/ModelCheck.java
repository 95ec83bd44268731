package network.assay.contracts.client.check;

import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.assay.ModelCalls;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Bytes32;

/** Checks that a node's model matches the network's official entry in the model registry. */
public final class ModelCheck {
  private ModelCheck() {}

  /**
   * Compares one model with its official entry. The id already fixes the weights, tokenizer and
   * precision, so only the tolerances can differ.
   *
   * @param name the model's display name
   * @param bandPpb the largest relative L2 distance that the node accepts, in parts per billion
   * @param margin the multiple of {@code bandPpb} above which a result is rejected
   * @return Rejected if the tolerances differ or the entry is revoked; Noted if there is no entry
   */
  public static CheckResult run(
      AssayContracts contracts, String name, Bytes32 id, long bandPpb, int margin) {
    String check = "model " + name;
    if (contracts.deployment().find("ModelRegistry").isEmpty()) {
      return new CheckResult.Noted(check, "the address book names no ModelRegistry");
    }
    try {
      ModelCalls models = contracts.models();
      return compare(check, id, models.find(models.governor(), id), bandPpb, margin);
    } catch (RpcException e) {
      return new CheckResult.Inconclusive(check, "the registry's answer: " + e.getMessage());
    }
  }

  static CheckResult compare(
      String check, Bytes32 id, Optional<ModelCalls.Entry> found, long bandPpb, int margin) {
    if (found.isEmpty()) {
      return new CheckResult.Noted(
          check,
          "the network has not listed it (" + id + "): consumers have its hash only from you");
    }
    ModelCalls.Entry entry = found.get();
    if (entry.revoked()) {
      return new CheckResult.Rejected(check, "an entry that the network revoked", "a listed model");
    }
    String got = bandPpb + " ppb with margin " + margin;
    String want = entry.terms().bandPpb() + " ppb with margin " + entry.terms().margin();
    return got.equals(want)
        ? new CheckResult.Accepted(check, "listed, version " + entry.version() + ", " + got)
        : new CheckResult.Rejected(check, "a band of " + got, want + ", as registered");
  }
}
