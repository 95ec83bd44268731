package network.assay.oracle.tools.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import org.junit.jupiter.api.Test;

class ListCommandTest {
  @Test
  void aHolderIsCountedFromItsFirstHourWithTheFile() {
    Address early = Address.fromHex("0x" + "01".repeat(20));
    Address late = Address.fromHex("0x" + "02".repeat(20));
    List<Set<Address>> hours = List.of(Set.of(), Set.of(early), Set.of(late), Set.of(late));

    assertThat(ListCommand.holders(hours))
        .containsExactly(
            new ListCommand.Holder(early, 1, 3, false), new ListCommand.Holder(late, 2, 2, true));
  }
}
