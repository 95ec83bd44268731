package network.assay.oracle.tools.attest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import network.assay.oracle.tools.OracleToolsCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class AttestDstackCommandTest {
  private static final String PLAIN = "{\"runner\":\"docker-compose\"}";
  private static final String REGISTER = "c1".repeat(48);
  private static final String PRINTED =
      "Machine measurements:\nMRTD: @\nRTMR0: @\nRTMR1: @\nRTMR2: @\n";

  @TempDir Path folder;

  private String pin(String compose, String measurements, String... more) throws IOException {
    List<String> args = new ArrayList<>(List.of("attest", "dstack", "--json"));
    args.add("--policy=" + folder.resolve("policy.json"));
    args.add("--compose=" + Files.writeString(folder.resolve("app-compose.json"), compose));
    args.add(
        "--measurements="
            + Files.writeString(folder.resolve("mr"), measurements.replace("@", REGISTER)));
    args.addAll(List.of(more));
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    return OracleToolsCommand.execute(out, out, args.toArray(String[]::new)) + " " + text;
  }

  private JsonNode family(String name) {
    return JsonMapper.shared().readTree(folder.resolve("policy.json")).at("/families/" + name);
  }

  /** The hashes were computed with other libraries, by the formulas in dstack's mr_config.rs. */
  @Test
  void theMeasurementFollowsFromEveryByteAndFromTheKeyProvider() throws IOException {
    String plain = "011120e42a7b5f2ca50128696ea414771441b4fa92373427108a7173181cc80b55";
    String withKeyProvider =
        "{\"runner\":\"docker-compose\",\"key_provider\":\"local\",\"key_provider_id\":\"6b5e\"}";

    assertThat(pin(PLAIN, PRINTED)).startsWith("0 ").contains(plain + "00".repeat(15));
    assertThat(pin(PLAIN + "\n", PRINTED)).startsWith("0 ").doesNotContain(plain);
    assertThat(pin(withKeyProvider, PRINTED))
        .contains("020185784bf1eee49097c0e84847548206fcaa02422cf879798611c95a57050328");
    assertThat(family("nvidia-gpu").path("limits").path("devices.min").asInt()).isOne();
  }

  @Test
  void aNewPolicyRequiresWholeBoardsAndAReleasedOneOnlyWhenABoardIsAdded() throws IOException {
    pin(PLAIN, PRINTED);
    assertThat(family("nvidia-gpu").at("/limits/board.required").asInt()).isOne();
    Path policy = folder.resolve("policy.json");
    Files.writeString(
        policy, Files.readString(policy).replaceAll(",\\s*\"board.required\" : 1", ""));

    pin(PLAIN + "\n", PRINTED);
    assertThat(policy).content().doesNotContain("board.required", "LS10");

    assertThat(pin(PLAIN + " ", PRINTED, "--board")).contains("now requires whole boards");
    assertThat(policy).content().contains("board.required", "HOPPER", "LS10");
    assertThat(entries()).hasSize(3);
  }

  @Test
  void bothFormsOfTheMeasurementsGiveOneEntry() throws IOException {
    assertThat(pin(PLAIN, PRINTED)).contains("\"changed\":true");
    assertThat(pin(PLAIN, "{'mrtd':'@','rtmr0':'@','rtmr1':'@','rtmr2':'@'}".replace('\'', '"')))
        .contains("\"changed\":false");
  }

  @Test
  void namedPlatformsReplaceTheEntryForAnyPlatform() throws IOException {
    pin(PLAIN, PRINTED);
    assertThat(pin(PLAIN, PRINTED, "--platform=" + "A".repeat(32) + "," + "b".repeat(32)))
        .contains("The entry for any platform was removed");

    assertThat(entries()).hasSize(1);
    assertThat(platformsOf(0)).containsExactly("a".repeat(32), "b".repeat(32));
  }

  @Test
  void aThousandPlatformsFitSeveralReleases() throws IOException {
    List<String> ppids = IntStream.range(0, 1_000).mapToObj("%032x"::formatted).toList();
    pin(PLAIN, PRINTED, "--platform=" + String.join(",", ppids));

    assertThat(pin(PLAIN + "\n", PRINTED)).startsWith("0 ");
    assertThat(pin(PLAIN + "\n", PRINTED)).contains("\"changed\":false");
    assertThat(platformsOf(1)).isEqualTo(ppids);
  }

  private List<String> platformsOf(int entry) {
    return entries().get(entry).path("ppid").valueStream().map(JsonNode::asString).toList();
  }

  @Test
  void anEntryThatStillAcceptsAnyPlatformIsNamed() throws IOException {
    String platform = "--platform=" + "a".repeat(32);
    pin(PLAIN, PRINTED);

    assertThat(pin(PLAIN + "\n", PRINTED, platform)).contains("still accepts any platform");
    assertThat(pin(PLAIN, PRINTED, platform)).doesNotContain("still accepts any platform");
  }

  @Test
  void anotherApplicationIsAcceptedOnlyOnThePlatformsThatThePolicyNames() throws IOException {
    pin(PLAIN, PRINTED, "--platform=" + "a".repeat(32));
    pin(PLAIN + "\n", PRINTED);

    assertThat(family("tdx").path("accept").valueStream())
        .hasSize(2)
        .allMatch(entry -> entry.path("ppid").asString("").equals("a".repeat(32)));
  }

  @Test
  void addingAReleaseOrAPlatformKeepsTheEarlierEntries() throws IOException {
    pin(PLAIN, PRINTED, "--name=first", "--platform=" + "a".repeat(32));
    List<JsonNode> first = entries();
    JsonNode gpus = family("nvidia-gpu");

    pin(PLAIN + "\n", PRINTED, "--name=second");
    assertThat(entries()).hasSize(2).containsAll(first);
    pin(PLAIN + "\n", PRINTED, "--name=second", "--platform=" + "b".repeat(32));
    assertThat(entries()).hasSize(2).containsAll(first);
    assertThat(platformsOf(1)).containsExactly("a".repeat(32), "b".repeat(32));
    assertThat(family("nvidia-gpu")).isEqualTo(gpus);
  }

  @Test
  void withoutThePlatformOptionNoEntryIsRemoved() throws IOException {
    pin(PLAIN, PRINTED, "--name=first");
    pin(PLAIN + "\n", PRINTED, "--name=second", "--platform=" + "a".repeat(32));
    List<JsonNode> before = entries();

    assertThat(pin(PLAIN, PRINTED, "--name=first")).contains("still accepts any platform");
    assertThat(entries()).containsAll(before);
  }

  @Test
  void aNewReleaseGetsThePlatformsThatAnEntryListsAsAlternatives() throws IOException {
    String a = "a".repeat(32);
    String b = "b".repeat(32);
    pin(PLAIN, PRINTED, "--platform=" + a);
    Path policy = folder.resolve("policy.json");
    Files.writeString(
        policy, Files.readString(policy).replace('"' + a + '"', "[\"%s\",\"%s\"]".formatted(a, b)));

    assertThat(pin(PLAIN + "\n", PRINTED)).startsWith("0 ");
    assertThat(platformsOf(1)).containsExactly(a, b);
  }

  @Test
  void eachKindOfHostInOneFileGetsItsEntry() throws IOException {
    String other = "d2".repeat(48);
    String two = "Settings: one\n" + PRINTED + "Settings: two\n" + PRINTED.replace("@", other);

    assertThat(pin(PLAIN, two)).startsWith("0 ");
    assertThat(entries())
        .map(entry -> entry.path("rtmr0").asString())
        .containsExactly(REGISTER, other);
    assertThat(pin(PLAIN, two + "Settings: cut short\n")).startsWith("3 ").contains("0 values");
  }

  private List<JsonNode> entries() {
    return family("tdx").path("accept").valueStream().toList();
  }

  @Test
  void whatTheHostCouldChangeIsNamed() throws IOException {
    String open =
        "{'runner':'x','kms_enabled':true,'public_logs':true,'allowed_envs':['A'],'docker_compose_file':' image: a:1'}";

    assertThat(pin(open.replace('\'', '"'), PRINTED))
        .contains("public_logs", "allowed_envs", "key_provider_id", "no digest", "storage_fs");
    assertThat(pin(open.replace("image:", "env_file:").replace('\'', '"'), PRINTED))
        .contains("A service has env_file");
  }

  @Test
  void wrongInputWritesNothing() throws IOException {
    assertThat(pin("services: {}", PRINTED)).startsWith("3 ").contains("app-compose.json");
    assertThat(pin(PLAIN, "MRTD: @")).startsWith("3 ").contains("0 values of rtmr0");
    assertThat(pin(PLAIN, PRINTED, "--platform=x")).startsWith("3 ").contains("PPID");
    assertThat(folder.resolve("policy.json")).doesNotExist();
  }
}
