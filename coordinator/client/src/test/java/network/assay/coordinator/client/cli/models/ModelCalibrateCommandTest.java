package network.assay.coordinator.client.cli.models;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.models.listing.Calibration;
import network.assay.oracle.models.listing.CheckpointListing;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ModelCalibrateCommandTest {
  @ParameterizedTest
  @CsvSource({"1.0, none is needed", "14.0, 48 % is suggested", "40.5, consider --sealed-only"})
  void theAuditsMeasuredTimeGivesASurcharge(double rerunFactor, String advice) {
    var source = new Manifest.Source("acme/tiny", "a".repeat(40), List.of());
    var manifest =
        new Manifest(
            "acme/tiny",
            "checkpoint",
            "bf16",
            8_192,
            source,
            Map.of(),
            Map.of(),
            Map.of(),
            Map.of());
    var distances = List.of(new Calibration.Distances("", List.of(0.1)));
    var calibration =
        new Calibration(
            "",
            distances,
            distances,
            "",
            Optional.empty(),
            Optional.empty(),
            Optional.of(rerunFactor));

    assertThat(ModelCalibrateCommand.surcharge(new CheckpointListing.Report(manifest, calibration)))
        .contains(advice, rerunFactor + " times as long");
  }
}
