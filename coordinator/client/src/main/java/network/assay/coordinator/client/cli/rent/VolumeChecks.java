package network.assay.coordinator.client.cli.rent;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.rental.internal.RentalClient;
import network.assay.coordinator.client.rental.internal.RentalFile;
import network.assay.coordinator.client.rental.internal.RentalState;
import network.assay.coordinator.client.service.internal.ServiceFolder;

/** Checks a volume before its next rental is paid for. */
public record VolumeChecks(
    RentalClient client, URI coordinator, String volume, Consumer<String> say) {
  /** Two users of a volume would take it from each other for ever. */
  public static void requireNoService(Path orders, String volume, String exceptService)
      throws IOException {
    for (ServiceFolder service : ServiceFolder.all(orders)) {
      if (!service.name().equals(exceptService) && service.usesVolume(volume)) {
        throw new ConsumerException(
            "VOLUME_IN_USE",
            "The service %1$s has the volume %2$s. Stop it first: assay serve stop %1$s"
                .formatted(service.name(), volume));
      }
    }
  }

  public void before(ContainerJob job) throws IOException {
    awaitFree();
    client.volumeSizes().requireGranted(job);
  }

  /** Waits for a rental that still saves the volume, and refuses one that runs with it. */
  public void awaitFree() throws IOException {
    for (RentalFile other : client.store().all()) {
      if (other.volume().equals(volume)
          && !Files.exists(client.store().receiptFile(other))
          && other.coordinator().equals(coordinator)) {
        awaitRelease(other);
      }
    }
  }

  private void awaitRelease(RentalFile other) throws IOException {
    switch (awaitAnswer(other).state()) {
      case RUNNING ->
          throw new ConsumerException(
              "VOLUME_IN_USE",
              "%s has the volume %s. Stop it first.".formatted(other.name(), volume));
      case STOPPING -> {
        say.accept(
            "Waiting until %1$s has saved the volume. To give that up, run: assay rent stop %1$s --discard"
                .formatted(other.name()));
        var _ =
            client.awaitWhile(
                other, now -> now.state() == RentalState.STOPPING, RentalCommands.progress(say));
      }
      case STARTING, UNREACHABLE, CLOSING, ENDED -> {}
    }
  }

  /** Its agent may only be restarting. */
  private RentalClient.Status awaitAnswer(RentalFile other) throws IOException {
    long endNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    return client.awaitWhile(
        other,
        now -> isSilent(now) && System.nanoTime() - endNs < 0,
        _ ->
            say.accept(
                "%s does not answer. In a minute, it loses the volume with its unsaved changes."
                    .formatted(other.name())));
  }

  private static boolean isSilent(RentalClient.Status status) {
    return status.state() == RentalState.UNREACHABLE
        || (status.state() == RentalState.CLOSING
            && !status.warnings().isEmpty()
            && !status.hasReason());
  }
}
