package network.assay.coordinator.client.cli.request;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.protocol.internal.ContainerSetup.Mount;
import network.assay.contracts.protocol.internal.ContainerSetup.Service;
import network.assay.contracts.protocol.internal.ServiceOptions;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.spec.internal.ServiceGroup;

/**
 * The further services and the mounts of a Compose file or an Akash SDL, ready to be ordered.
 *
 * @param inputs the files and folders that are sent, by path below /assay/in
 */
public record ServiceFiles(ContainerSetup setup, Map<String, Path> inputs) {

  /** Those of a job, which returns a missing or empty folder in its result. */
  static ServiceFiles ofJob(
      ServiceGroup group, Path file, Map<String, String> images, Consumer<String> say) {
    ServiceFiles files = of(group, file, images, say);
    group
        .localPaths()
        .forEach((name, relative) ->
            say.accept(
                files.inputs().containsKey(name)
                    ? relative
                        + " is sent, and is read-only in the job. For output, mount an empty folder."
                    : "What the job writes to %s is in its result, as %s."
                        .formatted(relative, name)));
    return files;
  }

  /**
   * Pins the images, and looks at the local paths. One that has files is sent and is read-only. One
   * that is missing or empty starts empty and is writable.
   *
   * @param images replace those of the file, by the service's name
   */
  public static ServiceFiles of(
      ServiceGroup group, Path file, Map<String, String> images, Consumer<String> say) {
    Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
    Map<String, Path> inputs = new LinkedHashMap<>();
    group.localPaths().forEach((name, relative) -> inputs.put(name, folder.resolve(relative)));
    inputs.values().removeIf(path -> !hasFiles(path));
    ContainerSetup given = group.setup().withEachMount(mount -> placed(mount, inputs.keySet()));
    List<Service> services = new ArrayList<>();
    for (Service service : given.services()) {
      ImageChoice image = ImageChoice.of(images.getOrDefault(service.name(), service.image()), say);
      if (image.isPrivate()) {
        throw new ConsumerException(
            "NO_IMAGE",
            "Only the main service can have a private image, but not " + service.name() + ".");
      }
      services.add(service.with(image.reference(), service.mounts()));
    }
    return new ServiceFiles(given.with(given.mounts(), services), inputs);
  }

  /** Reads values of {@code --with-image}. One without a service's name is for the main service. */
  public static Map<String, String> images(List<String> options, ServiceGroup group) {
    Map<String, String> images = new LinkedHashMap<>();
    for (String option : options) {
      String[] parts = option.split("=", 2);
      String name = parts.length == 2 ? parts[0] : group.setup().name();
      if (!name.equals(group.setup().name())
          && group.setup().services().stream().noneMatch(service -> service.name().equals(name))) {
        throw new ConsumerException("NO_IMAGE", "The file has no service named " + name + ".");
      }
      images.put(name, parts[parts.length - 1]);
    }
    return images;
  }

  /** A job's setup: none for a single container without mounts or options. */
  ContainerSetup needed() {
    Map<String, ServiceOptions> options = new TreeMap<>(setup.options());
    ServiceOptions main = setup.optionsOf(setup.name());
    if (main.restart() == ServiceOptions.Restart.ALWAYS) {
      // A job ends with its main service.
      options.put(setup.name(), ServiceGroup.changed(main, main.argv(), ServiceOptions.Restart.NO));
      options.values().removeIf(ServiceOptions.NONE::equals);
    }
    return setup.mounts().isEmpty() && setup.services().isEmpty() && options.isEmpty()
        ? ContainerSetup.NONE
        : new ContainerSetup(
            setup.name(), setup.mounts(), setup.services(), List.of(), "", 0, options);
  }

  private static Mount placed(Mount mount, Set<String> sent) {
    return mount.source() == ContainerSetup.Source.INPUT && !sent.contains(mount.name())
        ? new Mount(ContainerSetup.Source.OUTPUT, mount.name(), mount.target(), mount.readOnly())
        : mount;
  }

  private static boolean hasFiles(Path path) {
    if (!Files.isDirectory(path)) {
      return Files.exists(path);
    }
    try (Stream<Path> all = Files.walk(path.resolve("."))) {
      // Hidden files, such as .gitkeep, are not sent.
      return all.filter(Files::isRegularFile)
          .anyMatch(file -> !("/" + path.relativize(file)).contains("/."));
    } catch (IOException e) {
      throw ConsumerException.unreadable(path, e);
    }
  }
}
