package network.assay.agent.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.agent.app.inference.InferenceConfig;
import network.assay.agent.app.inference.InferenceSettings;
import network.assay.agent.app.job.OfferTerms;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.KeyFiles;
import network.assay.oracle.replay.ModelId;
import network.assay.oracle.replay.ModelRegistry;

/**
 * An agent's settings together with what they refer to.
 *
 * @param deviceKey signs offers and work
 * @param providerKey registers, stakes, pays gas and is paid; empty if it is kept offline
 * @param models the built-in models that are loaded and offered
 * @param inference what is sold in the inference market; with it, {@code models} may be empty
 */
public record LoadedAgent(
    AgentSettings settings,
    Deployment deployment,
    Secp256k1.PrivateKey deviceKey,
    Optional<Secp256k1.PrivateKey> providerKey,
    List<ModelId> models,
    OfferTerms offer,
    Optional<InferenceConfig> inference) {

  public LoadedAgent {
    if (providerKey
        .map(Secp256k1.PrivateKey::address)
        .or(settings::provider)
        .equals(Optional.of(deviceKey.address()))) {
      throw new IllegalArgumentException(
          "The device key and the provider key must differ, but both are " + deviceKey.address());
    }
  }

  static LoadedAgent of(AgentSettings settings) {
    var password = KeyFiles.password(settings.passwordFile(), Optional.empty(), Map.of());
    return new LoadedAgent(
        settings,
        deployment(settings.deploymentFile()),
        KeyFiles.load(settings.deviceKeyFile(), password),
        settings.providerKeyFile().map(file -> KeyFiles.load(file, password)),
        settings.models().stream().map(LoadedAgent::model).toList(),
        settings.offerTerms(),
        settings.inference().map(InferenceSettings::resolve));
  }

  public Address provider() {
    return providerKey.map(Secp256k1.PrivateKey::address).or(settings::provider).orElseThrow();
  }

  private static ModelId model(String name) {
    return ModelRegistry.byName(name)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'models' must be among %s, but got %s."
                    .formatted(ModelRegistry.known().stream().map(ModelId::name).toList(), name)));
  }

  private static Deployment deployment(Path file) {
    try {
      return Deployment.parse(Files.readAllBytes(file));
    } catch (IOException e) {
      throw new IllegalArgumentException("Cannot read the address book " + file + ".", e);
    }
  }
}
