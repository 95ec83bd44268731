package network.assay.contracts.cli.wallet;

import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import network.assay.contracts.bindings.abi.Call;
import network.assay.contracts.cli.governance.SafeFile;
import network.assay.contracts.cli.governance.SafeOptions;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.Operation;
import network.assay.contracts.service.wallet.WalletOptions;
import network.assay.contracts.service.wallet.WalletOptions.Result;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.node.ObjectNode;

/** The options of the token's minter, which is a wallet or a Safe. */
final class MinterOptions {
  @Mixin WalletOptions wallet = new WalletOptions();
  @Mixin SafeOptions safe = new SafeOptions();

  /** Calls of the token, which are empty if nothing is left to do, and their result. */
  record Change(String description, List<Call<?>> calls, Result result) {}

  /** Sends the change that is planned for the acting account, or writes it for a Safe. */
  void run(String name, BiFunction<Chain, Address, Change> plan) {
    safe.file()
        .ifPresentOrElse(
            file ->
                wallet.print(
                    wallet.read(chain -> write(chain, file, name, plan.apply(chain, file.safe())))),
            () ->
                wallet.run(
                    name,
                    operation ->
                        send(operation, name, plan.apply(operation.chain(), operation.account()))));
  }

  private static Result send(Operation operation, String name, Change change) {
    Address token = operation.chain().deployment().token();
    for (Call<?> call : change.calls()) {
      operation.send(name, change.description(), id -> TxIntent.call(id, token, call.data()));
    }
    return change.result();
  }

  private static Result write(Chain chain, SafeFile file, String name, Change change) {
    if (change.calls().isEmpty()) {
      return change.result();
    }
    Address token = chain.deployment().token();
    List<ContractCall> calls =
        change.calls().stream().map(call -> new ContractCall(token, call)).toList();
    String id = Keccak.hashUtf8(calls.getFirst().data()).hex().substring(0, 10);
    Path written =
        file.write(chain.rpc().chainId(), name + "-" + id, List.of(change.description()), calls);
    ObjectNode json = Json.mapper().valueToTree(change.result().json());
    return new Result(
        json.put("file", written.toString()),
        "Wrote %s. Import it into the Safe's Transaction Builder. Once the Safe has executed it:%n%s"
            .formatted(written, change.result().text()));
  }
}
