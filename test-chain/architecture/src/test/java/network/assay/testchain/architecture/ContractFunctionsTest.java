package network.assay.testchain.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Every function that changes a contract's state has a sender, or a reason why it has none. */
class ContractFunctionsTest {
  /** These markets pass the functions that they lack on to a second contract. */
  private static final Map<String, String> DELEGATES =
      Map.of(
          "JobMarket",
          "JobExits",
          "RateMarket",
          "RateExits",
          "InferenceMarket",
          "InferenceClearing");

  /** One line of {@code function-senders.txt}. */
  private record Row(String contract, List<String> functions, String kind, String sender) {
    static Row parse(String line) {
      String[] cells = line.split(" +\\| +", -1);
      return new Row(cells[0], List.of(cells[1].split(" ")), cells[2], cells[3]);
    }

    Stream<String> names() {
      return functions.stream().map(function -> contract + "." + function);
    }
  }

  private static List<Row> rows() throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/function-senders.txt")).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(Row::parse)
        .toList();
  }

  @Test
  void theListHasExactlyTheFunctionsOfADeployment() throws IOException {
    String deployed =
        Files.readString(
            Modules.ROOT.resolve(
                "contracts/client/src/main/java/network/assay/contracts/client/deploy/Bytecode.java"));
    List<String> contracts = Markdown.matches("(\\w+)\\.BINARY", deployed);
    assertThat(contracts).hasSizeGreaterThan(30);
    assertThat(rows().stream().flatMap(Row::names))
        .containsExactlyInAnyOrderElementsOf(
            contracts.stream().flatMap(ContractFunctionsTest::functionsAt).toList());
  }

  private static Stream<String> functionsAt(String contract) {
    return Stream.of(contract, DELEGATES.getOrDefault(contract, contract))
        .flatMap(ContractFunctionsTest::functionsOf)
        .distinct()
        .map(function -> contract + "." + function);
  }

  private static Stream<String> functionsOf(String contract) {
    return JsonMapper.shared()
        .readTree(Modules.ROOT.resolve("contracts/out/%1$s.sol/%1$s.json".formatted(contract)))
        .path("abi")
        .valueStream()
        .filter(entry -> entry.path("type").asString().equals("function"))
        .filter(entry -> entry.path("stateMutability").asString().endsWith("payable"))
        .map(entry -> entry.path("name").asString());
  }

  @Test
  void everyNamedSenderExists() throws Exception {
    Commands commands = new Commands(Modules.ROOT);
    assertThat(rows())
        .allSatisfy(row -> {
          List<String> senders = List.of(row.sender().split(", "));
          switch (row.kind()) {
            case "command" ->
                assertThat(commands.names())
                    .containsAll(senders.stream().map(name -> "assay " + name).toList());
            case "service" -> assertThat(senders).isSubsetOf("agent", "coordinator", "oracle");
            default -> assertThat(row.kind()).isIn("contract", "none");
          }
        });
  }
}
