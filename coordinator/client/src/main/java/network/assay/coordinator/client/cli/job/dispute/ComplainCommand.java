package network.assay.coordinator.client.cli.job.dispute;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.EvidenceLeaf;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Receipt;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.ResultService;
import network.assay.coordinator.client.cli.job.dispute.ChainComplaint.Status;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.RpcOptions;
import network.assay.oracle.verify.receipt.RevealedResult;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay job complain ORDER}: appeals a result that does not match its commitment. */
@Command(
    name = "complain",
    mixinStandardHelpOptions = true,
    description = {
      "Appeal a result that cannot be decrypted or differs from its commitment.",
      "This is possible during the verdict's challenge window. The result is checked "
          + "locally first, and nothing is sent if it is valid.",
      "The appeal publishes your one-time result key, so the panel and anyone else can "
          + "read the result.",
      "It costs gas and a bond. If the panel agrees, the bond is returned, the job is "
          + "refunded and the provider is slashed. Run the command again to resume."
    })
public final class ComplainCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();
  @Mixin private RpcOptions endpoint = new RpcOptions();

  @Parameters(paramLabel = "ORDER", description = "The order's name or hash.")
  private String id = "";

  @Option(
      names = "--wait-s",
      paramLabel = "SECONDS",
      defaultValue = "600",
      description =
          "Timeout for the ruling. The command always waits until the panel is selected. "
              + "Default: ${DEFAULT-VALUE}.")
  private long waitS;

  @Override
  public Integer call() {
    ResultService.Revealed revealed;
    id = options.orderOf(id);
    try (ConsumerClient client = options.openFor(id)) {
      revealed =
          client
              .reveal(id)
              .orElseThrow(() ->
                  new ConsumerException(
                      "NO_RECEIPT_YET",
                      "A complaint needs the result and its receipt, which exists once the oracles have reported. Check with job get."));
    }
    RevealedResult checked = revealed.result();
    if (checked.says() == RevealedResult.Says.RESULT_IS_FINE) {
      return print(
          Map.of("outcome", "RESULT_IS_FINE"),
          checked.why() + ": nothing was sent, because you would lose your bond");
    }
    if (!checked.says().isFraud()) {
      throw new ConsumerException(
          checked.says().name(),
          checked.why() + ". This does not prove fraud by the device, so nothing was sent.");
    }
    ChainComplaint complaint =
        new ChainComplaint(jobId(revealed.receipt()), endpoint.rpc(options), options);
    Status status =
        complaint.complain(
            revealed.receipt(),
            revealed.secret(),
            bond -> announce(checked, bond),
            this::note,
            Duration.ofSeconds(waitS));
    return printOutcome(checked, status);
  }

  private static long jobId(Receipt receipt) {
    String leaf = receipt.authenticated().leaf().data();
    return EvidenceLeaf.parse(Hex.decode(leaf, EvidenceLeaf.SIZE)).jobId();
  }

  private void announce(RevealedResult checked, BigInteger bond) {
    note(
        checked.why()
            + ": a bond of "
            + Units.dollars(bond)
            + " is deposited, and the result's key published");
  }

  private void note(String sentence) {
    spec.commandLine().getErr().println(sentence);
    spec.commandLine().getErr().flush();
  }

  private int printOutcome(RevealedResult checked, Status status) {
    String outcome = status.last().isOpen() ? "OPEN" : status.isFraud() ? "FRAUD" : "STANDS";
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("outcome", outcome);
    out.put("result", checked.says().name());
    out.put("why", checked.why());
    out.put("bond", status.last().bond().toString());
    out.put("voteUntilS", status.last().voteUntil());
    return print(
        out,
        switch (outcome) {
          case "FRAUD" ->
              "the panel upheld the complaint: the provider loses stake, you are refunded, and your bond is returned";
          case "OPEN" ->
              "the panel may vote until "
                  + Instant.ofEpochSecond(status.last().voteUntil())
                  + "; run the command again to see the outcome";
          default ->
              "The first verdict is upheld. Your bond is lost if the panel confirmed it; otherwise all or most of it is back in your credit.";
        });
  }

  private int print(Map<String, Object> out, String line) {
    var writer = spec.commandLine().getOut();
    writer.println(options.json() ? CoordinatorApi.JSON.writeValueAsString(out) : line);
    writer.flush();
    return 0;
  }
}
