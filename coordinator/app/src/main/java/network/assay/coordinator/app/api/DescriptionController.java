package network.assay.coordinator.app.api;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.service.network.DescribedOracles;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.coordinator.app.problem.RefusedException;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code GET /network.json}: the description in the data folder, read again for each request. If
 * the coordinator follows the team's description, the oracles come from there.
 */
@RestController
public class DescriptionController {
  private final Path file;
  private final Deployment deployment;
  private final Optional<DescribedOracles> followed;

  public DescriptionController(
      Path dataFolder, Deployment deployment, Optional<DescribedOracles> followed) {
    this.followed = followed;
    this.file = dataFolder.resolve(NetworkDescription.FILE_NAME);
    this.deployment = deployment;
  }

  @Operation(summary = "The network description, assay-network/1")
  @ApiResponse(
      responseCode = "200",
      description = "The description",
      content = @Content(schema = @Schema(implementation = ObjectNode.class)))
  @GetMapping("/" + NetworkDescription.FILE_NAME)
  ResponseEntity<byte[]> description() {
    List<NetworkDescription.Oracle> oracles =
        followed.map(source -> source.published()).orElse(List.of());
    NetworkDescription description =
        served()
            .map(found -> oracles.isEmpty() ? found : found.withOracles(oracles))
            .orElseThrow(() ->
                RefusedException.notFound(
                    "NO_DESCRIPTION",
                    "This coordinator has no network.json for its contracts in its data folder."));
    return ResponseEntity.ok().contentType(MediaType.APPLICATION_JSON).body(description.toJson());
  }

  /** Empty if the data folder has none for this coordinator's contracts. */
  public Optional<NetworkDescription> served() {
    return DescribedOracles.read(file).filter(found -> found.deployment().equals(deployment));
  }
}
