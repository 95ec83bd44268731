package network.assay.coordinator.app.keys;

import io.swagger.v3.oas.annotations.media.Schema;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.support.PrintableText;
import network.assay.coordinator.app.json.Decimal;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.oracle.inference.workload.RequestRefused;

/** What a wallet chooses for a new key. */
public record KeySettings(
    @Schema(
            description =
                "Keccak-256 of the secret, which is sk-assay_ and 64 random hexadecimal digits")
        Bytes32 secretHash,
    String name,
    @Schema(description = "The most that it spends in each period; 0 for no limit") Decimal limit,
    @Schema(allowableValues = {"day", "month"}) String per,
    @Schema(description = "Names or ids; empty for all") List<String> models,
    @Schema(description = "Whether it also buys the reduced tier") boolean reduced) {
  private static final int NAME_CHARS_MAX = 40;
  private static final int MODELS_MAX = 32;

  /**
   * The nonce of the transfer that funds the key. That transfer's signature becomes public, and
   * must not create a key with another secret.
   */
  Bytes32 nonce(Address account) {
    return Keccak.hashUtf8(
        String.join(
            "\n",
            "Assay API key",
            account.hex(),
            secretHash.hex(),
            name,
            limit.text(),
            per,
            String.join(",", models),
            Boolean.toString(reduced)));
  }

  /** Refuses a setting that is not valid. */
  NamedKey checked(Predicate<String> isListed) {
    if (name.isBlank()
        || name.length() > NAME_CHARS_MAX
        || !PrintableText.of(name, "").equals(name)) {
      throw RequestRefused.invalid("name", "A key's name has 1 to 40 printable characters.");
    }
    if (!per.matches("day|month")) {
      throw RequestRefused.invalid("per", "A limit is for a day or a month.");
    }
    if (models.size() > MODELS_MAX) {
      throw RequestRefused.invalid("models", "A key can name at most " + MODELS_MAX + " models.");
    }
    for (String model : models) {
      if (!isListed.test(model)) {
        throw RequestRefused.invalid(
            "models", "The network lists no model \"%.80s\". Nothing was paid.".formatted(model));
      }
    }
    BigInteger most = limit.toBigInteger(62);
    return new NamedKey(
        name,
        secretHash.hex(),
        most.signum() == 0 ? NamedKey.UNLIMITED : most,
        NamedKey.Reset.valueOf(per.toUpperCase(Locale.ROOT)),
        models,
        false);
  }
}
