package network.assay.contracts.protocol.inference;

import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.protocol.ProtocolException;

/**
 * What the consumer's client found in a TEE's evidence before it sent a sealed prompt. Nobody signs
 * it, so it is only as good as the source of the receipt.
 *
 * @param weights their source, and the SHA-256 that the model's manifest pins
 */
public record TeeSummary(String hardware, String application, String weights) {
  public static final String TRUST =
      "Trust rests on the TEE alone: no oracle can read or re-run a sealed request.";

  private static final Pattern PLAIN = Pattern.compile("[\\w ,./@-]{1,400}");

  public TeeSummary {
    if (!Stream.of(hardware, application, weights).allMatch(PLAIN.asMatchPredicate())) {
      throw new ProtocolException(
          "MALFORMED_RECEIPT", "up to 400 plain characters in each field of tee", "others");
    }
  }
}
