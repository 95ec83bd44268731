package network.assay.coordinator.client.rental.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import network.assay.contracts.support.PrintableText;

/**
 * One login with the consumer's own ssh, which shows the size of a machine.
 *
 * @param output what ssh printed, for an error message
 */
record FirstLogin(Optional<MachineSize> size, String output) {
  private static final int SHOWN_CHARS_MAX = 200;

  static FirstLogin to(RentalFile rental, Path sshConfig) throws IOException {
    String text = Login.run(sshConfig, rental.name(), MachineSize.SCRIPT);
    String shown = PrintableText.of(text, " ").replaceAll(" +", " ").strip();
    return new FirstLogin(
        MachineSize.parse(text), shown.substring(0, Math.min(shown.length(), SHOWN_CHARS_MAX)));
  }
}
