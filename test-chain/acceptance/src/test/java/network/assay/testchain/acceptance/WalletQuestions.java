package network.assay.testchain.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.HubModels;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@code assay ask} from a new wallet with dollars and gas. */
record WalletQuestions(Devnet devnet, String name) {
  /** What a run of the command printed. */
  record Output(int code, String out, String err) {
    JsonNode json() {
      assertThat(code).as("%s", this).isZero();
      return JsonMapper.shared().readTree(out);
    }
  }

  WalletQuestions {
    Address wallet = devnet.layout().key(name).address();
    devnet.addProviders(List.of(), List.of(wallet));
    devnet.sendGasMoney(wallet);
  }

  BigInteger balance() {
    return devnet.contracts().money().tokenBalance(devnet.layout().key(name).address());
  }

  Output run(String... arguments) {
    String key = "--key=" + devnet.layout().keyFile(name);
    return runWithoutWallet(
        Stream.concat(Stream.of(key), Stream.of(arguments)).toArray(String[]::new));
  }

  Output runWithoutWallet(String... arguments) {
    Stream<String> network =
        Stream.of(
            "ask",
            "--deployment=" + devnet.layout().deployment(),
            "--rpc=" + devnet.chain().rpc(),
            "--orders=" + devnet.layout().folder().resolve(name + "-orders"));
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        ConsumerCommand.execute(
            new PrintWriter(out, true),
            new PrintWriter(err, true),
            Stream.concat(network, Stream.of(arguments)).toArray(String[]::new));
    System.out.println(String.join(" ", arguments) + "\n" + err + out);
    return new Output(code, out.toString(), err.toString());
  }

  JsonNode ask(String type, String question) {
    return run("--json", "--model=" + HubModels.CHAT, type, question).json();
  }

  JsonNode show(String id) {
    return runWithoutWallet("--json", "--show=" + id).json();
  }
}
