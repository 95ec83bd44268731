package network.assay.coordinator.client.cli.serve;

/** Tells a user who ends the command by a signal that the service still costs money. */
final class InterruptNotice implements AutoCloseable {
  private final Thread hook;

  InterruptNotice(ServiceSession session) {
    String notice =
        "The service goes on, and costs money. To keep it, or to finish a change, run: assay serve %1$s%nTo end it, run: assay serve stop %1$s"
            .formatted(session.folder.name());
    this.hook = new Thread(() -> session.say(notice));
    Runtime.getRuntime().addShutdownHook(hook);
  }

  @Override
  public void close() {
    try {
      boolean _ = Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException _) {
      // The signal has come, and the hook is running.
    }
  }
}
