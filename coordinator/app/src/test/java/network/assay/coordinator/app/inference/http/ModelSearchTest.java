package network.assay.coordinator.app.inference.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.coordinator.app.inference.AuditRecords;
import org.junit.jupiter.api.Test;

class ModelSearchTest {
  private static final List<ModelShelf.Row> ROWS =
      List.of(
          row("b/Large", "chat", 10, 20, 9_000),
          row("C/Small", "chat", 9, 100, 500),
          row("a/Small", "embeddings", 1, 0, 512));

  private static ModelShelf.Row row(
      String name, String kind, long input, long output, int context) {
    return new ModelShelf.Row(
        Bytes32.ZERO,
        name,
        kind,
        "",
        "",
        output == 0 ? ModelShelf.NO_OUTPUT : "",
        context,
        "",
        1,
        0,
        new AuditRecords.Counts(0, 0),
        "",
        false,
        new TokenPrices(input, output));
  }

  private static List<String> names(String words, String sort) {
    return new ModelSearch(words, sort).apply(ROWS).stream().map(ModelShelf.Row::name).toList();
  }

  @Test
  void everyWordMustMatch() {
    assertThat(names(" SMALL  chat", "")).containsExactly("C/Small");
  }

  @Test
  void eachOrderApplies() {
    assertThat(names("", "input")).containsExactly("a/Small", "C/Small", "b/Large");
    assertThat(names("", "output")).containsExactly("b/Large", "C/Small", "a/Small");
    assertThat(names("", "context")).containsExactly("b/Large", "a/Small", "C/Small");
    assertThat(names("", "name")).containsExactly("a/Small", "b/Large", "C/Small");
  }
}
