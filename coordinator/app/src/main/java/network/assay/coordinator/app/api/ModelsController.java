package network.assay.coordinator.app.api;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ModelNames;
import network.assay.coordinator.app.api.model.ModelResponse;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.pay.Work;
import network.assay.coordinator.app.problem.RefusedException;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** {@code GET /v1/models} as OpenAI's clients call it: built-in models and manifest models. */
@RestController
public class ModelsController {
  private static final int OFFERS_MAX = 500;

  private final OfferService offers;
  private final Optional<ManifestModels> manifests;

  /** The models of the inference market, as entries of the list. */
  public interface ManifestModels {
    /** Those that a device offers now. */
    List<ModelResponse> offered();

    /** A listed model, whether it is offered or not. */
    Optional<ModelResponse> find(String nameOrId);
  }

  public ModelsController(OfferService offers, Optional<ManifestModels> manifests) {
    this.offers = offers;
    this.manifests = manifests;
  }

  record ModelList(@Schema(allowableValues = "list") String object, List<ModelResponse> data) {}

  @Operation(summary = "The models that a device has ready now")
  @GetMapping("/v1/models")
  ModelList models() {
    Stream<ModelResponse> builtIn =
        offers.shown(OFFERS_MAX).stream()
            .flatMap(shown -> shown.standing().models().stream())
            .distinct()
            .sorted()
            .flatMap(model -> builtIn(model).stream());
    Stream<ModelResponse> listed = manifests.stream().flatMap(each -> each.offered().stream());
    return new ModelList("list", Stream.concat(builtIn, listed).toList());
  }

  @Operation(summary = "One model")
  @GetMapping("/v1/models/{*id}")
  ModelResponse model(
      @Parameter(description = "A name or id. A slash may be sent as it is or as %2F.")
          @PathVariable("id")
          String path) {
    String name = path.isEmpty() ? "" : path.substring(1);
    return ModelNames.find(name)
        .flatMap(ModelsController::builtIn)
        .or(() -> manifests.flatMap(each -> each.find(name)))
        .or(() -> builtIn(Work.model(name)))
        .orElseThrow(() ->
            RefusedException.notFound(
                "UNKNOWN_MODEL", "No model has this id. See GET /v1/models."));
  }

  private static Optional<ModelResponse> builtIn(Bytes32 model) {
    return ModelNames.of(model).map(name -> ModelResponse.builtIn(name, model));
  }
}
