package network.assay.agent.runtime.container.host;

/** The host's user that a container's root maps to, in every engine. */
public final class ContainerUser {
  /** The first of a range of user ids above those that systemd assigns, so no host uses them. */
  public static final int OWNER = 1_879_048_192;

  private ContainerUser() {}
}
