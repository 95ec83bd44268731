package network.assay.contracts.cli.governance;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.AnswerRouterAbi;
import network.assay.contracts.bindings.abi.Structs;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.governance.CallText;
import network.assay.contracts.client.governance.Draft;
import network.assay.contracts.client.governance.GovernanceException;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code assay governance propose question-terms}. */
@Command(
    name = "question-terms",
    sortOptions = false,
    description =
        "Change the fees or the timeout of questions, on both routers. The other terms stay.")
final class QuestionTermsCommand implements Callable<Integer> {
  private static final BigInteger FEE_MAX = BigInteger.valueOf(0xffff_ffffL);
  private static final List<String> ROUTERS = List.of("AnswerRouter", "AnswerRouterV2");
  private static final String REPLACES_ALL =
      "A proposal sets all five terms. If another is pending, cancel it, and include its changes.";

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private Proposing proposing = new Proposing();

  @Option(
      names = "--oracle-fee",
      paramLabel = "DOLLARS",
      description = "For each of an oracle's passes.")
  private Optional<String> oracleFee = Optional.empty();

  @Option(
      names = "--byte-fee",
      paramLabel = "DOLLARS",
      description = "For each byte of a question, in each pass.")
  private Optional<String> byteFee = Optional.empty();

  @Option(
      names = "--gas-fee",
      paramLabel = "DOLLARS",
      description = "For each million gas of the delivery.")
  private Optional<String> gasFee = Optional.empty();

  @Option(
      names = "--provider-fee",
      paramLabel = "DOLLARS",
      description = "For the coordinator that buys the answer.")
  private Optional<String> providerFee = Optional.empty();

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      description = "The time until a refund, from 1m to 1d.")
  private Optional<String> timeout = Optional.empty();

  @Override
  public Integer call() throws InterruptedException {
    if (Stream.of(oracleFee, byteFee, gasFee, providerFee, timeout).allMatch(Optional::isEmpty)) {
      throw new ParameterException(spec.commandLine(), "Give a fee or --timeout.");
    }
    proposing.run(spec, this::draft);
    return 0;
  }

  private Draft draft(Session session) {
    List<ContractCall> calls = new ArrayList<>();
    List<Draft.Change> changes = new ArrayList<>();
    List<String> routers =
        ROUTERS.stream().filter(name -> session.deployment().find(name).isPresent()).toList();
    if (routers.isEmpty()) {
      throw new GovernanceException(
          "This network has no router for questions. Add them with assay deploy --upgrade.");
    }
    for (String name : routers) {
      Address router = session.deployment().place(name);
      Structs.AnswerDeliveryTerms now =
          new ContractReader(session.rpc()).read(router, AnswerRouterAbi.terms());
      Structs.AnswerDeliveryTerms next = changed(now);
      if (!next.equals(now)) {
        calls.add(new ContractCall(router, AnswerRouterAbi.setTerms(next)));
        changes.add(
            new Draft.Change(name, CallText.questionTerms(now), CallText.questionTerms(next)));
      }
    }
    return new Draft(calls, changes, List.of(REPLACES_ALL));
  }

  private Structs.AnswerDeliveryTerms changed(Structs.AnswerDeliveryTerms now) {
    return new Structs.AnswerDeliveryTerms(
        fee(oracleFee, now.oracleFee()),
        fee(byteFee, now.byteFee()),
        fee(gasFee, now.gasFee()),
        fee(providerFee, now.providerFee()),
        timeout.map(QuestionTermsCommand::timeoutS).orElse(now.timeoutS()));
  }

  private static long fee(Optional<String> dollars, long current) {
    BigInteger units = dollars.map(Amounts::parseDollars).orElse(BigInteger.valueOf(current));
    if (units.compareTo(FEE_MAX) > 0) {
      throw new ConfigProblem("A fee can be at most " + Amounts.dollars(FEE_MAX) + ".");
    }
    return units.longValueExact();
  }

  private static long timeoutS(String text) {
    long seconds = Units.seconds(text);
    if (seconds < 60 || seconds > 86_400) {
      throw new ConfigProblem("--timeout must be from 1m to 1d.");
    }
    return seconds;
  }
}
