package network.assay.coordinator.app.api;

import io.swagger.v3.oas.annotations.Operation;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.chain.ContractsChain;
import network.assay.coordinator.app.json.JsonBody;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.oracle.inference.catalog.ModelCatalog;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** The source files of listed models that are not on the hub, such as tuned ones. */
@RestController
public class ModelFileController {
  private final StoredObjects objects;
  private final Optional<ModelCatalog> catalog;

  public ModelFileController(StoredObjects objects, Optional<AssayContracts> contracts) {
    this.objects = objects;
    this.catalog = contracts.map(ModelCatalog::new);
  }

  /** An upload of the model's registrar. */
  public record Publication(Bytes32 root, Address registrar) {}

  @Operation(
      summary = "Publishes an upload that is a source file of a model that its sender has listed")
  @PostMapping("/v1/model-files/{sha256}")
  Publication publish(
      @PathVariable("sha256") String sha256, @JsonBody(bytesMax = 1024) Publication body)
      throws IOException {
    if (catalog.stream()
        .flatMap(models -> ContractsChain.ask(models::published).stream())
        .filter(model -> model.registrar().equals(body.registrar()))
        .flatMap(model -> model.manifest().source().files().stream())
        .noneMatch(file -> file.sha256().equals(sha256))) {
      throw RefusedException.notFound(
          "UNKNOWN_MODEL", "No model of this registrar has such a file.");
    }
    objects.publish(body.registrar(), body.root(), sha256);
    return body;
  }

  @Operation(summary = "A published file of a model")
  @GetMapping("/v1/model-files/{sha256}")
  void read(@PathVariable("sha256") String sha256, HttpServletResponse response)
      throws IOException {
    try (InputStream in =
        objects.openPublished(Bytes32.fromHex("0x" + sha256).hex().substring(2))) {
      response.setContentType("application/octet-stream");
      in.transferTo(response.getOutputStream());
    }
  }
}
