package network.assay.contracts.cli.governance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.cli.config.DescriptionFile;
import network.assay.contracts.cli.config.FirstModel;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.governance.Draft;
import network.assay.contracts.client.governance.Drafts;
import network.assay.contracts.client.governance.InferenceDrafts;
import network.assay.contracts.client.governance.ModelDrafts;
import network.assay.contracts.client.governance.Parameter;
import network.assay.contracts.client.governance.ParameterValues;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.DeviceClasses;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.wallet.Recipients;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay governance propose}: one subcommand for each kind of proposal. */
@Command(
    name = "propose",
    description = "Simulate a change, and propose it to the timelock.",
    subcommands = {UpgradeCommand.class, QuestionTermsCommand.class})
public final class ProposeCommand implements Runnable {
  private static final String EMERGENCY = "Act at once, with the emergency role.";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Name the kind of proposal.");
  }

  private CommandSpec subcommand() {
    return spec.commandLine().getParseResult().subcommand().commandSpec();
  }

  @Command(name = "set", description = "Change parameters. 'governance params' lists them.")
  void set(
      @Mixin Proposing proposing,
      @Parameters(
              paramLabel = "NAME=VALUE",
              arity = "1..*",
              description = "A share (70%%), a duration (1d12h), addresses (0xA,0xB) or none.")
          List<String> assignments)
      throws InterruptedException {
    Map<Parameter, String> values = ParameterValues.parse(assignments);
    proposing.run(
        subcommand(),
        session ->
            new ParameterValues(session.rpc(), session.deployment(), session::history)
                .change(values));
  }

  @Command(name = "list-model", description = "Put models on the network's own list.")
  void listModel(
      @Mixin Proposing proposing,
      @Option(
              names = "--convert",
              description =
                  "MODEL is one HUB_ID[@REVISION], folder or GGUF file. Convert it, and list the result.")
          boolean converts,
      @Parameters(
              paramLabel = "MODEL",
              arity = "1..*",
              description = "A built-in model, or the name or id of one from 'models add'.")
          List<String> models)
      throws InterruptedException {
    if (converts && models.size() > 1) {
      throw new ParameterException(subcommand().commandLine(), "--convert takes one model.");
    }
    proposing.run(
        subcommand(),
        session -> {
          ModelDrafts drafts = new ModelDrafts(session.contracts());
          if (!converts) {
            return drafts.list(models);
          }
          FirstModel model = FirstModel.prepare(models.getFirst());
          return drafts.listNew(model.terms(), model.manifest().getBytes(UTF_8));
        });
  }

  @Command(name = "revoke-model", description = "Revoke a model's entry permanently.")
  void revokeModel(
      @Mixin Proposing proposing,
      @Parameters(paramLabel = "MODEL", description = "The model's name or id.") String model,
      @Option(
              names = "--registrar",
              paramLabel = "ADDRESS",
              description =
                  "Revoke this account's entry and burn its bond. Default: the network's.")
          Optional<String> registrar)
      throws InterruptedException {
    Optional<Address> owner = registrar.map(Units::address);
    proposing.run(
        subcommand(), session -> new ModelDrafts(session.contracts()).revoke(model, owner));
  }

  @Command(name = "rotate", description = "Replace the oracle committee.")
  void rotate(
      @Mixin Proposing proposing,
      @Parameters(
              paramLabel = "KEY:PIN",
              arity = "0..*",
              description = "Every member of the new committee. Default: the one in --network.")
          @Nullable List<String> members)
      throws InterruptedException {
    proposing.run(
        subcommand(),
        false,
        session -> rotation(session, members == null ? List.of() : members),
        session -> {
          if (members == null && !proposing.planOnly()) {
            Path file =
                DescriptionFile.update(
                        session.network().orElseThrow(),
                        session.deployment(),
                        session.book().orElseThrow())
                    .file();
            session.progress(
                file + " names the new members. Send it to the coordinators' operators.");
          }
        });
  }

  private static Draft rotation(Session session, List<String> members) {
    if (members.isEmpty()) {
      DeploymentPlan plan =
          session
              .network()
              .orElseThrow(() -> session.usage("Give the members as KEY:PIN, or --network FILE."))
              .plan(session.contracts().governance().manager());
      return rotation(session, plan.keys(), plan.pins());
    }
    if (members.size() < 4 || members.size() > Committee.SIZE_MAX || members.size() % 3 != 1) {
      throw new IllegalArgumentException(
          "A committee has 4, 7, 10 … 31 members, got " + members.size() + ". List all of them.");
    }
    List<Address> keys = new ArrayList<>();
    List<Bytes32> pins = new ArrayList<>();
    for (String member : members) {
      String[] parts = member.split(":", -1);
      if (parts.length != 2 || !parts[1].matches("0x[0-9a-fA-F]{64}")) {
        throw new IllegalArgumentException(
            "Member %d is not KEY:PIN, an address and 0x with 64 hexadecimal digits."
                .formatted(keys.size() + 1));
      }
      keys.add(Units.address(parts[0]));
      pins.add(Bytes32.fromHex(parts[1].toLowerCase(Locale.ROOT)));
    }
    return rotation(session, keys, pins);
  }

  /** Nodes find each other by their pins, so a copied one would take another member's calls. */
  private static Draft rotation(Session session, List<Address> keys, List<Bytes32> pins) {
    for (int i = 0; i < pins.size(); i++) {
      Address first = keys.get(pins.indexOf(pins.get(i)));
      if (!first.equals(keys.get(i))) {
        throw new IllegalArgumentException(
            "%s has the pin of %s. Each node needs its own TLS key.".formatted(keys.get(i), first));
      }
    }
    return drafts(session).rotate(keys, pins);
  }

  @Command(name = "remove-key", description = "Invalidate an oracle's key permanently.")
  void removeKey(
      @Mixin Proposing proposing,
      @Parameters(paramLabel = "ADDRESS", description = "The oracle's signing address.") String key,
      @Option(names = "--now", description = EMERGENCY) boolean now)
      throws InterruptedException {
    Address address = Units.address(key);
    proposing.run(subcommand(), now, session -> drafts(session).removeKey(address));
  }

  @Command(name = "veto-rewards", description = "Discard the pending reward root.")
  void vetoRewards(
      @Mixin Proposing proposing,
      @Option(names = "--now", description = EMERGENCY) boolean now,
      @Option(names = "--sponsored", description = "Veto sponsored rewards instead of fee rewards.")
          boolean sponsored)
      throws InterruptedException {
    proposing.run(
        subcommand(),
        now,
        session ->
            sponsored ? drafts(session).vetoSponsoredRewards() : drafts(session).vetoRewards());
  }

  @Command(name = "fund-rewards", description = "Fund fee rewards from the treasury.")
  void fundRewards(
      @Mixin Proposing proposing,
      @Parameters(paramLabel = "DOLLARS", description = "The amount.") String dollars)
      throws InterruptedException {
    BigInteger amount = Units.baseUnits(dollars);
    proposing.run(subcommand(), session -> drafts(session).fundRewards(amount));
  }

  @Command(name = "publish-class", description = "Publish a device class, or a new version of one.")
  void publishClass(
      @Mixin Proposing proposing,
      @Parameters(
              paramLabel = "CLASS",
              description = "A class file, or a class that ships with Assay.")
          String source)
      throws InterruptedException {
    DeviceClass deviceClass = DeviceClasses.builtIn(source).orElseGet(() -> readClass(source));
    proposing.run(subcommand(), session -> drafts(session).publishClass(deviceClass));
  }

  private static DeviceClass readClass(String file) {
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      return DeviceClass.parse(in.readNBytes(DeviceClass.BYTES_MAX + 1));
    } catch (IOException e) {
      throw new ConfigProblem(
          "%s is neither a readable file nor one of the classes %s."
              .formatted(file, String.join(", ", DeviceClasses.NAMES)),
          e);
    }
  }

  @Command(name = "pause", description = "Pause new jobs and sessions for seven days.")
  void pause(
      @Mixin Proposing proposing,
      @Option(names = "--now", description = "Act at once, with the keeper role.") boolean now)
      throws InterruptedException {
    proposing.run(subcommand(), now, session -> drafts(session).pause());
  }

  @Command(name = "resume", description = "End a pause early.")
  void resume(@Mixin Proposing proposing) throws InterruptedException {
    proposing.run(subcommand(), session -> drafts(session).resume());
  }

  @Command(name = "spend", description = "Pay from the treasury.")
  void spend(
      @Mixin Proposing proposing,
      @Parameters(paramLabel = "ADDRESS", description = "The recipient.") String recipient,
      @Parameters(paramLabel = "DOLLARS", description = "The amount.") String dollars)
      throws InterruptedException {
    Address to = Units.address(recipient);
    BigInteger amount = Units.baseUnits(dollars);
    proposing.run(
        subcommand(),
        session -> drafts(session).spend(Recipients.require(session.deployment(), to), amount));
  }

  @Command(
      name = "default-coordinator",
      description = "Name who gets the coordinator's fee of inference devices that name nobody.")
  void defaultCoordinator(
      @Mixin Proposing proposing,
      @Parameters(paramLabel = "ADDRESS", description = "The coordinator's address.") String payee)
      throws InterruptedException {
    Address address = Units.address(payee);
    proposing.run(
        subcommand(),
        session -> new InferenceDrafts(session.contracts()).defaultCoordinator(address));
  }

  @Command(
      name = "resolve-windows",
      description = "Pay or refund inference windows that their committee cannot clear.")
  void resolveWindows(
      @Mixin Proposing proposing,
      @Parameters(paramLabel = "ADDRESS", description = "The provider.") String provider,
      @Option(
              names = "--count",
              defaultValue = "1",
              description = "How many of its oldest windows, at most 32. Default: 1.")
          int count,
      @Option(names = "--refund", description = "Refund the consumers instead of paying.")
          boolean refund,
      @Option(names = "--previous", description = "Use the market that an upgrade replaced.")
          boolean previous)
      throws InterruptedException {
    Address address = Units.address(provider);
    proposing.run(
        subcommand(),
        session -> {
          var drafts = new InferenceDrafts(session.contracts());
          return previous
              ? drafts.resolvePrevious(address, count, refund)
              : drafts.resolve(address, count, refund);
        });
  }

  @Command(
      name = "retire-inference",
      description = "Close the replaced inference market to new sessions, permanently.")
  void retireInference(@Mixin Proposing proposing) throws InterruptedException {
    proposing.run(
        subcommand(), session -> new InferenceDrafts(session.contracts()).retirePrevious());
  }

  @Command(name = "call", description = "Make any other call as the governor.")
  void call(
      @Mixin Proposing proposing,
      @Parameters(paramLabel = "CONTRACT", description = "A name in the deployment file.")
          String contract,
      @Parameters(paramLabel = "CALLDATA", description = "The ABI-encoded call.") String calldata)
      throws InterruptedException {
    proposing.run(subcommand(), session -> drafts(session).call(contract, calldata));
  }

  private static Drafts drafts(Session session) {
    return new Drafts(session.contracts());
  }
}
