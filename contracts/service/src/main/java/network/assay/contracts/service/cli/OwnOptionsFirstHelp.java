package network.assay.contracts.service.cli;

import static java.util.stream.Collectors.partitioningBy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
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

  /** A group lists those that it has first, in the order in which a newcomer needs them. */
  private static final List<String> FIRST_STEPS =
      List.of(
          "init", "new", "faucet", "fund", "balance", "check", "enroll", "up", "status", "create",
          "quote", "submit", "get", "wait", "result", "receipt", "ls", "list", "add", "ssh", "logs",
          "stop");

  /** A longer list of a command's own options gets headings. */
  private static final int PLAIN_OPTIONS_MAX = 16;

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
        commandSpec().options().stream()
            .filter(option -> !option.hidden())
            .collect(partitioningBy(this::isCommon));
    String own = ownOptions(byIsCommon.getOrDefault(false, List.of()));
    String common = optionListExcludingGroups(byIsCommon.getOrDefault(true, List.of()));
    String heading = common.isEmpty() ? "" : createHeading("Common options:%n");
    return own + optionListGroupSections() + heading + common;
  }

  private String ownOptions(List<OptionSpec> options) {
    if (options.size() <= PLAIN_OPTIONS_MAX) {
      return optionListExcludingGroups(options);
    }
    Map<String, List<OptionSpec>> byHeading = new TreeMap<>();
    for (OptionSpec option : options) {
      String heading = heading(commandSpec(), option).orElse("");
      byHeading.computeIfAbsent(heading, _ -> new ArrayList<>()).add(option);
    }
    StringBuilder text = new StringBuilder();
    byHeading.forEach((heading, section) ->
        text.append(heading.isEmpty() ? "" : createHeading(heading + ":%n"))
            .append(optionListExcludingGroups(section)));
    return text.toString();
  }

  /**
   * That of the innermost mixin with a heading. A command may replace an option, so names count.
   */
  private static Optional<String> heading(CommandSpec holder, OptionSpec option) {
    return holder.mixins().values().stream()
        .filter(mixin -> mixin.findOption(option.longestName()) != null)
        .findFirst()
        .flatMap(mixin -> heading(mixin, option).or(() -> headingOf(mixin)));
  }

  private static Optional<String> headingOf(CommandSpec mixin) {
    return Optional.ofNullable(mixin.userObject())
        .map(object -> object.getClass().getAnnotation(OptionHeading.class))
        .map(OptionHeading::value);
  }

  @Override
  public String commandList() {
    Map<String, Help> sorted = new LinkedHashMap<>();
    subcommands().entrySet().stream()
        .sorted(Comparator.comparingInt(each -> step(each.getValue().commandSpec().name())))
        .forEach(each -> sorted.put(each.getKey(), each.getValue()));
    return commandList(sorted);
  }

  static int step(String command) {
    int index = FIRST_STEPS.indexOf(command);
    return index < 0 ? FIRST_STEPS.size() : index;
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
