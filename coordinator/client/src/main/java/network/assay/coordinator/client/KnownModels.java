package network.assay.coordinator.client;

import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ModelNames;

/** Maps model names to their registered hashes and back. */
public final class KnownModels {
  private KnownModels() {}

  public static Optional<String> name(Bytes32 hash) {
    return ModelNames.of(hash);
  }

  public static Bytes32 hash(String nameOrHash) {
    if (nameOrHash.startsWith("0x")) {
      return Bytes32.fromHex(nameOrHash);
    }
    return ModelNames.find(nameOrHash)
        .orElseThrow(() ->
            new ConsumerException(
                "UNKNOWN_MODEL",
                "The model '%s' is unknown. Use a hash (0x…) or one of %s."
                    .formatted(nameOrHash, ModelNames.all())));
  }
}
