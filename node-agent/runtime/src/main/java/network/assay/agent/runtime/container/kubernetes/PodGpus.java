package network.assay.agent.runtime.container.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.runtime.container.host.Cdi;

/** The device plug-in chooses a pod's GPUs. Their device numbers tell which ones it chose. */
record PodGpus(GpuPool known, Cdi cdi) {
  private static final String DEVICE_FILE = "nvidia\\d+";

  /**
   * The identifiers of the GPUs in a container's {@code /dev}, ascending.
   *
   * @return empty if one of them is not a known GPU
   */
  Optional<SortedSet<String>> identify(Path dev) throws IOException {
    SortedSet<String> uuids = new TreeSet<>();
    for (Path file : deviceFiles(dev)) {
      Optional<String> uuid = uuidOf(file);
      if (uuid.isEmpty()) {
        return Optional.empty();
      }
      uuids.add(uuid.get());
    }
    return Optional.of(uuids);
  }

  private Optional<String> uuidOf(Path file) throws IOException {
    for (GpuPool.Card card : known.cards()) {
      for (Cdi.Node node : cdi.nodes(card.device()).orElse(List.of())) {
        if (node.inside().matches("/dev/" + DEVICE_FILE) && Cdi.sameDevice(file, node.outside())) {
          return Optional.of(card.uuid());
        }
      }
    }
    return Optional.empty();
  }

  private static List<Path> deviceFiles(Path dev) throws IOException {
    if (!Files.isDirectory(dev, LinkOption.NOFOLLOW_LINKS)) {
      throw new IOException("The container's /dev is not a folder.");
    }
    try (Stream<Path> files = Files.list(dev)) {
      return files.filter(file -> file.getFileName().toString().matches(DEVICE_FILE)).toList();
    }
  }
}
