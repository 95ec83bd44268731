package network.assay.contracts.service.cli;

import static java.util.stream.Collectors.partitioningBy;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Shows a command's own options first, and those that many commands take under a heading. */
final class OwnOptionsFirstHelp extends Help {
  private static final Set<String> ALWAYS_COMMON = Set.of("--help", "--version", "--json");

  /**
   * These select the network, the wallet or the local state. A command that declares one itself
   * gives it a meaning of its own, as {@code oracle init} does with {@code --address}.
   */
  private static final Set<String> COMMON_IF_SHARED =
      Set.of(
          "--network",
          "--deployment",
          "--rpc",
          "--coordinator",
          "--key",
          "--password-file",
          "--operator-key",
          "--operator-password-file",
          "--signer",
          "--address",
          "--config",
          "--port",
          "--dir",
          "--orders",
          "--state",
          "--cache");

  OwnOptionsFirstHelp(CommandSpec command, ColorScheme colors) {
    super(command, colors);
  }

  /** Aliases work, but are not listed. */
  @Override
  public Ansi.Text commandNamesText(String separator) {
    return colorScheme().commandText(commandSpec().name());
  }

  @Override
  public String optionList() {
    Map<Boolean, List<OptionSpec>> byIsCommon =
        commandSpec().options().stream().collect(partitioningBy(this::isCommon));
    String own = optionListExcludingGroups(byIsCommon.getOrDefault(false, List.of()));
    String common = optionListExcludingGroups(byIsCommon.getOrDefault(true, List.of()));
    String heading = common.isEmpty() ? "" : createHeading("Common options:%n");
    return own + optionListGroupSections() + heading + common;
  }

  /** The order is null for a command that keeps its options in the order of their declaration. */
  @Override
  public String detailedSynopsis(
      int headingLength, @Nullable Comparator<OptionSpec> order, boolean clusterFlags) {
    Comparator<OptionSpec> ownFirst = Comparator.comparing(this::isCommon);
    return super.detailedSynopsis(
        headingLength, order == null ? ownFirst : ownFirst.thenComparing(order), clusterFlags);
  }

  private boolean isCommon(OptionSpec option) {
    return isCommon(commandSpec(), option);
  }

  static boolean isCommon(CommandSpec command, OptionSpec option) {
    String name = option.longestName();
    return ALWAYS_COMMON.contains(name)
        || (COMMON_IF_SHARED.contains(name) && isShared(command, option));
  }

  private static boolean isShared(CommandSpec command, OptionSpec option) {
    return option.inherited()
        || command.mixins().values().stream().anyMatch(mixin -> mixin.options().contains(option));
  }
}
