package network.assay.agent.execute.container;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerSecrets;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.internal.ContainerSetup;

/**
 * The optional features of a run, and its secrets.
 *
 * @param secrets by name; they must never appear in a command line, a log or a message
 * @param sizesThreads whether programs are told their cores, which can change their results
 */
public record RunOptions(
    Set<ContainerFeature> features,
    Map<String, String> secrets,
    ContainerSetup setup,
    VolumeAccess volume,
    boolean sizesThreads) {
  public static final RunOptions NONE = new RunOptions(Set.of(), Map.of());

  public RunOptions {
    features = Collections.unmodifiableSet(new TreeSet<>(features));
    secrets = Map.copyOf(secrets);
    if (!setup.options().isEmpty() && !features.contains(ContainerFeature.SERVICE_OPTIONS)) {
      throw new ProtocolException(
          "INVALID_SPEC", "the feature service-options for a setup with options", features);
    }
    if (setup.hasLocalFolders() && !features.contains(ContainerFeature.LOCAL_FOLDERS)) {
      throw new ProtocolException(
          "INVALID_SPEC", "the feature local-folders for a setup with such folders", features);
    }
    // Engines read them from a file of lines, so a line break would add a variable.
    secrets.forEach((name, value) -> {
      String _ = ContainerSecrets.path(name);
      byte[] _ = ContainerSecrets.encode(name, value);
    });
  }

  public RunOptions(
      Set<ContainerFeature> features,
      Map<String, String> secrets,
      ContainerSetup setup,
      VolumeAccess volume) {
    this(features, secrets, setup, volume, false);
  }

  public RunOptions(Set<ContainerFeature> features, Map<String, String> secrets) {
    this(features, secrets, ContainerSetup.NONE, VolumeAccess.NONE);
  }

  public RunOptions sizingThreads(boolean isOn) {
    return new RunOptions(features, secrets, setup, volume, isOn);
  }

  public boolean has(ContainerFeature feature) {
    return features.contains(feature);
  }

  /** {@code user:password} for the image's registry. */
  public Optional<String> registryLogin() {
    return Optional.ofNullable(secrets.get(ContainerSecrets.REGISTRY_LOGIN));
  }

  /** The secrets that the container gets as environment variables. */
  public SortedMap<String, String> secretEnv() {
    SortedMap<String, String> env = new TreeMap<>(secrets);
    env.remove(ContainerSecrets.REGISTRY_LOGIN);
    return env;
  }

  @Override
  public String toString() {
    String text = features + " with " + secrets.size() + " secrets";
    return setup.equals(ContainerSetup.NONE) ? text : text + " and " + setup;
  }
}
