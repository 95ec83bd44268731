package network.assay.coordinator.client.cli.proxy;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.support.DollarText;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.keys.internal.Allowance;
import network.assay.coordinator.client.keys.internal.KeyLedger;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.coordinator.client.keys.internal.NamedKeys;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** {@code assay proxy keys}. A running proxy sees each change with its next request. */
@Command(name = "keys", description = "Give each person an API key with its own spending limit.")
final class KeyCommands {
  private static final int LIMIT_DIGITS_MAX = 12;
  private static final String OTHER_FOLDER =
      ". For another proxy's keys, add --data FOLDER. assay usage names your proxies' folders.";

  @Spec private CommandSpec spec = CommandSpec.create();

  /** The options of every subcommand. */
  static final class Common {
    @Option(
        names = "--data",
        paramLabel = "FOLDER",
        defaultValue = ".assay/proxy",
        description = "The proxy's folder. Default: ${DEFAULT-VALUE}.")
    Path data = Path.of("");

    @Option(names = "--json", description = "Print the result as JSON.")
    boolean json;
  }

  @Command(name = "create", description = "Create a key, and print its secret once.")
  void create(
      @Parameters(paramLabel = "NAME", description = "The key's name, such as alice.") String name,
      @Option(
              names = "--limit",
              required = true,
              paramLabel = "DOLLARS",
              description = "Spending limit for each period.")
          String limit,
      @Option(
              names = "--per",
              defaultValue = "month",
              paramLabel = "PERIOD",
              description = "The period: day or month, in UTC. Default: month.")
          NamedKey.Reset per,
      @Option(
              names = "--models",
              split = ",",
              paramLabel = "MODEL",
              description = "The only models that it may use. Default: all.")
          @Nullable List<String> models,
      @Mixin Common common)
      throws IOException {
    try {
      String secret =
          keys(common).create(name, baseUnits(limit), per, models == null ? List.of() : models);
      Output.progress(spec)
          .accept(
              "The key is shown only now. The proxy of "
                  + common.data
                  + " refuses requests without a key.");
      Output.print(spec, common.json, Map.of("name", name, "key", secret), secret);
    } catch (IOException e) {
      throw notSaved(e, common);
    } catch (IllegalArgumentException e) {
      throw misuse(String.valueOf(e.getMessage()));
    }
  }

  @Command(name = "limit", description = "Change a key's spending limit.")
  void limit(
      @Parameters(paramLabel = "NAME", description = "The key's name, such as alice.") String name,
      @Parameters(paramLabel = "DOLLARS", description = "The new limit.") String limit,
      @Mixin Common common)
      throws IOException {
    if (name.matches("[$0-9.]+") && !limit.matches("[$0-9.]+")) {
      throw misuse("The key's name comes first: assay proxy keys limit NAME DOLLARS.");
    }
    NamedKey key = existing(name, common);
    save(
        new NamedKey(name, key.hash(), baseUnits(limit), key.per(), key.models(), key.revoked()),
        common);
  }

  @Command(name = "revoke", description = "Refuse all further requests of a key.")
  void revoke(
      @Parameters(paramLabel = "NAME", description = "The key's name, such as alice.") String name,
      @Mixin Common common)
      throws IOException {
    NamedKey key = existing(name, common);
    save(new NamedKey(name, key.hash(), key.limit(), key.per(), key.models(), true), common);
  }

  @Command(name = "list", description = "List the keys, with their limits and what they have used.")
  void list(@Mixin Common common) throws IOException {
    print(keys(common).all(), common);
  }

  private NamedKeys keys(Common common) {
    // A key in the default folder would leave the intended proxy open.
    if (!spec.parent().commandLine().getParseResult().matchedOptions().isEmpty()) {
      throw misuse("Put options last, as in: assay proxy keys list --data FOLDER");
    }
    return new NamedKeys(common.data);
  }

  private NamedKey existing(String name, Common common) throws IOException {
    return keys(common).all().stream()
        .filter(key -> key.name().equals(name))
        .findFirst()
        .orElseThrow(() -> misuse("There is no key " + name + " in " + common.data + OTHER_FOLDER));
  }

  private void save(NamedKey key, Common common) throws IOException {
    try {
      keys(common).save(key);
    } catch (IOException e) {
      throw notSaved(e, common);
    }
    print(List.of(key), common);
  }

  private void print(List<NamedKey> keys, Common common) throws IOException {
    KeyLedger ledger = new KeyLedger(common.data, InstantSource.system());
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    ArrayNode listed = json.putArray("keys");
    StringJoiner text =
        new StringJoiner("\n").setEmptyValue("There are no keys in " + common.data + OTHER_FOLDER);
    for (NamedKey key : keys) {
      BigInteger used = Allowance.of(ledger.balance(key)).used();
      ObjectNode entry =
          listed
              .addObject()
              .put("name", key.name())
              .put("limit", key.limit().toString())
              .put("per", key.per().label())
              .put("used", used.toString())
              .put("revoked", key.revoked());
      key.models().forEach(entry.putArray("models")::add);
      String models = key.models().isEmpty() ? "all models" : String.join(", ", key.models());
      text.add(
          "%s: used %s of %s a %s; %s"
              .formatted(
                  key.name(),
                  Amounts.dollars(used),
                  Amounts.dollars(key.limit()),
                  key.per().label(),
                  key.revoked() ? "revoked" : models));
    }
    Output.print(spec, common.json, json, text.toString());
  }

  private BigInteger baseUnits(String dollars) {
    try {
      return DollarText.parse(dollars, DollarText.Bare.DOLLARS, LIMIT_DIGITS_MAX);
    } catch (IllegalArgumentException e) {
      throw misuse(String.valueOf(e.getMessage()));
    }
  }

  /** Rethrows the failures that have an error code of their own. */
  private static ConsumerException notSaved(IOException cause, Common common) throws IOException {
    if (cause instanceof AccessDeniedException || cause instanceof NoSuchFileException) {
      throw cause;
    }
    return new ConsumerException(
        "CANNOT_STORE",
        "The change was not saved in %s, so all keys work as before: %s"
            .formatted(common.data, cause.getMessage()));
  }

  private CommandLine.ParameterException misuse(String message) {
    return new CommandLine.ParameterException(spec.commandLine(), message);
  }
}
