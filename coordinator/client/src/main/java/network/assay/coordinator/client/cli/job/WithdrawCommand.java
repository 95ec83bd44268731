package network.assay.coordinator.client.cli.job;

import java.math.BigInteger;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.network.OnChainOption;
import network.assay.contracts.service.wallet.Recipients;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Output;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code assay job withdraw}: shows or withdraws the wallet's credit in the vault. */
@Command(
    name = "withdraw",
    mixinStandardHelpOptions = true,
    description = {
      "Show your credit in the vault, such as refunds.",
      "With --on-chain, withdraw all of it. Your wallet pays the gas, or the coordinator if you have no ETH.",
      "Prefer assay wallet recover, which also collects everything else that is due."
    })
final class WithdrawCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();

  @Mixin private OnChainOption onChain = new OnChainOption();

  @Option(names = "--to", paramLabel = "0x…", description = "Recipient. Default: your wallet.")
  private @Nullable String to;

  @Override
  public Integer call() {
    Map<String, Object> out = new LinkedHashMap<>();
    List<URI> rpc = onChain.endpoints(options::publishedEndpoints);
    String line = rpc.isEmpty() ? seen(out) : taken(rpc, out);
    Output.print(spec, options.json(), out, line);
    return 0;
  }

  private String seen(Map<String, Object> out) {
    try (ConsumerClient client = options.open()) {
      BigInteger credit = client.credit();
      out.put("credit", credit.toString());
      return credit.signum() == 0
          ? "no credit in the vault"
          : Output.amount(credit)
              + " of credit in the vault; add --on-chain or --rpc URL to withdraw them, or run assay wallet withdraw";
    }
  }

  private String taken(List<URI> rpc, Map<String, Object> out) {
    Address receiver = to == null ? options.signer().address() : checked(to);
    try (ConsumerClient client = options.open()) {
      client.insurance(rpc).settleAll();
    } catch (ConsumerException e) {
      if (!e.reason().equals("NO_GAS")) {
        throw e;
      }
      spec.commandLine().getErr().println("Insurance was not collected, because that needs ETH.");
    }
    ChainWithdrawal.Withdrawn done = new ChainWithdrawal(options, rpc).run(receiver);
    out.put("withdrawn", done.amount().toString());
    out.put("to", receiver.hex());
    out.put("waits", done.waits().toString());
    done.transaction().ifPresent(hash -> out.put("transaction", hash));
    String line =
        done.transaction()
            .map(hash ->
                "%s went to %s\n  %s".formatted(Output.amount(done.amount()), receiver, hash))
            .orElse("no credit in the vault");
    return done.waits().signum() == 0 ? line : line + "\n" + pending(done.waits());
  }

  private Address checked(String recipient) {
    try {
      return Recipients.require(options.addressBook(), Address.fromHex(recipient));
    } catch (ConfigProblem e) {
      throw new ConsumerException("NOT_WITHDRAWN", String.valueOf(e.getMessage()), e);
    }
  }

  /** Describes the pending amount. Scripts may parse the piped text, so it must not change. */
  private static String pending(BigInteger units) {
    return Output.isTerminal()
        ? Output.amount(units) + " more is credited after its challenge window"
        : units + " more are credited after their challenge windows";
  }
}
