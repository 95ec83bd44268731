package network.assay.oracle.inference.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelFile;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HubNameTest {
  private static ListedModel listed(String name) {
    var source = new Manifest.Source(name, "", List.of());
    var manifest =
        new Manifest(name, "chat", "Q8_0", 1, source, Map.of(), Map.of(), Map.of(), Map.of());
    return new ListedModel(Keccak.hashUtf8(name), Address.ZERO, manifest);
  }

  @ParameterizedTest
  @CsvSource({
    "foo, Foo, Foo, Foo, Foo",
    "foo, Foo, foo, foo, foo",
    "foo, Foo, FOO,    , foo",
    "Foo, foo, foo, foo, Foo",
    "Foo, foo, Foo, Foo, Foo",
    "Foo, FOO, FOO, FOO, FOO",
    "Foo, FOO, foo,    , Foo",
    "Foo, foo, bar,    ,    ",
  })
  void onlyABuyersLowerCaseNameYieldsToAnEarlierModel(
      String first,
      String later,
      String spelling,
      @Nullable String forNode,
      @Nullable String forBuyer) {
    List<ListedModel> listed = List.of(listed(first), listed(later));
    assertThat(ModelCatalog.resolve(listed, spelling))
        .isEqualTo(Optional.ofNullable(forNode).map(HubNameTest::listed));
    assertThat(ModelCatalog.resolveForBuyer(listed, spelling))
        .isEqualTo(Optional.ofNullable(forBuyer).map(HubNameTest::listed));
    assertThat(ModelCatalog.resolveForBuyer(listed, listed.getLast().id().hex()))
        .contains(listed.getLast());
  }

  @ParameterizedTest
  @CsvSource({
    "acme/tiny, Q8_0, model.safetensors, 0.3, false",
    "acme/tiny, Q8_0, model.safetensors, 1e9, true",
    "acme/tiny, Q2_K, model.safetensors, 0.3, true",
    "acme/tiny, Q4_0, model.gguf, 0.3, false",
    "mine, Q2_K, model.safetensors, 0.3, false"
  })
  void aDegradedEntryYieldsItsHubName(
      String name, String precision, String file, double band, boolean yields) {
    var source =
        new Manifest.Source("acme/tiny", "", List.of(new ModelFile(file, "a".repeat(64), 1)));
    var manifest =
        new Manifest(
            name,
            "chat",
            precision,
            1,
            source,
            Map.of(),
            Map.of(),
            Map.of(Manifest.DISTANCE, band),
            Map.of());
    assertThat(ModelCatalog.degradesHubName(manifest)).isEqualTo(yields);
  }
}
