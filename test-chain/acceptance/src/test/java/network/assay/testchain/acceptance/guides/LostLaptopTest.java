package network.assay.testchain.acceptance.guides;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.contracts.protocol.program.ProgramJob;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.DevnetPrograms;
import network.assay.testchain.devnet.DevnetServices;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A wallet without ETH buys one of everything, loses all but its key, and recovers the rest. */
@Tag("integration")
@Tag("deep")
@Timeout(3_600)
class LostLaptopTest {
  private static final long FUNDS = 20_000_000;

  /** A fine-tuning pays each of the four oracles one cent, outside its escrow. */
  private static final long ORACLES_FEES = 40_000;

  private static final String CHAT =
      """
      {"model": "%s", "max_tokens": 4, "messages": [{"role": "user", "content": "Hello!"}]}\
      """
          .formatted(HubModels.CHAT);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private Path launcher;
  private Terminal team;
  private String exports;
  private String wallet;

  @BeforeEach
  void startNetwork() throws Exception {
    Optional<String> unfit = Sandboxes.clustersUnfit().or(DevnetServices::unfit);
    assumeFalse(unfit.isPresent(), "SKIPPED: " + unfit);
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    launcher = Launcher.write(folder);
    // The first run measures the model, which can take longer than a terminal's command may.
    DevnetPrograms.lora(HubModels.CHAT, new Progress(new PrintWriter(System.out, true, UTF_8)));
    team = new Terminal(folder.resolve("team"), launcher);
    team.run("'%s' images/busybox".formatted(AssayHome.find().resolve("docs/examples/image.sh")));
    String hint =
        team.run(
            "./assay devnet up --folder ../net --images images --services --clusters --fine-tuning");
    assumeFalse(hint.contains("No open-weight model"), "SKIPPED: no model hub or llama.cpp");
    exports = first("(export .*)", hint);
    team.run(exports);
    wallet = team.json("wallet new --key ../wallet.key").path("address").asString();
    team.run("./assay wallet send " + wallet + " 20");
  }

  @AfterEach
  void stopNetwork() throws Exception {
    if (team != null) {
      team.run("./assay devnet down --folder ../net");
    }
  }

  @Test
  void theKeyAloneRecoversEverything() throws Exception {
    try (Terminal lost = laptop("lost");
        Terminal fresh = laptop("new")) {
      // The network has six slots, which the other purchases need.
      String tuning = abandonFineTuning();
      // The provider and the oracles' worker each load an image of 1.7 GB.
      fresh.runLong("./assay job wait " + tuning, Duration.ofMinutes(15));
      long answers = buyAnswers(lost);
      rentMachines(lost);
      String metered =
          startJob(
              lost,
              "--max-price 0.30 --payment usage --per-second 0.0002 --time 30m -- sleep 1700");
      String fixed =
          startJob(
              lost, "--max-price 1 --output word -- sh -c 'sleep 10; echo kept >/assay/out/word'");
      lost.kill();
      FileSystemUtils.deleteRecursively(lost.file(""));

      assertThat(fresh.json("job ls").propertyNames()).hasSize(7).contains(tuning, metered, fixed);
      fresh.run("./assay job wait " + fixed);
      fresh.run("./assay job result " + fixed + " --out result");
      assertThat(fresh.file("result/word")).hasContent("kept");
      assertThat(fresh.json("job stop " + metered).required("billing").asBoolean()).isFalse();
      fresh.run("./assay job wait " + metered);
      stopMachines(fresh);
      fresh.run("./assay job result " + tuning + " --out tuned");
      assertThat(fresh.file("tuned/" + ProgramJob.path(0))).isNotEmptyFile();
      assertThat(
              fresh.run(
                  "eval \"$(./assay rent volume data 2>notes)\"; restic --no-cache -q dump latest /workspace/word"))
          .isEqualTo("saved\n");

      Terminal.polling("the return of every escrow")
          .pollInterval(Duration.ofSeconds(10))
          .untilAsserted(
              () -> assertThat(fresh.json("wallet recover").required("remaining")).isEmpty());
      JsonNode balance = fresh.json("wallet balance");
      assertThat(balance.required("gasWei").asLong()).isZero();
      assertThat(balance.required("wallet").asLong())
          .isEqualTo(balance.required("total").asLong())
          .isEqualTo(FUNDS - answers - paidForJobs() - ORACLES_FEES);
    }
  }

  /** A machine that knows only the network's address, an image and the key. */
  private Terminal laptop(String name) throws IOException {
    return new Terminal(folder.resolve(name), launcher)
        .set("ASSAY_NETWORK", first("ASSAY_NETWORK=(\\S+)", exports))
        .set("ASSAY_IMAGE", first("ASSAY_IMAGE=(\\S+)", exports))
        .set("ASSAY_KEY_FILE", folder.resolve("wallet.key"))
        .set("ASSAY_INDEX", folder.resolve(name).resolve("index"))
        .set("CHAT", CHAT);
  }

  /** Buys through x402 and the proxy, and returns the cost that the responses state. */
  private static long buyAnswers(Terminal laptop) throws Exception {
    String x402 =
        laptop.run("node '%s'".formatted(Path.of("clients/abandoned.mjs").toAbsolutePath()));
    String proxy =
        first("(http://[\\d.:]+/v1)", laptop.start("./assay proxy --port 0 --budget 1", "/v1"));
    String answer =
        laptop.run("curl -sSf --noproxy '*' --json \"$CHAT\" " + proxy + "/chat/completions");
    return Long.parseLong(x402)
        + units(JsonMapper.shared().readTree(answer).requiredAt("/usage/cost").asString());
  }

  private static void rentMachines(Terminal laptop) throws Exception {
    JsonNode rental = laptop.json("rent --max-price 0.50/h --time 1h --volume data");
    laptop.run(
        "ssh -F '%s' %s 'echo saved >/workspace/word'"
            .formatted(rental.path("sshConfig").asString(), rental.path("name").asString()));
    laptop.start(
        "./assay serve web --port 8000 --max-price 0.50/h --budget 1 -- sh -c 'echo Hello >/workspace/index.html; httpd -f -p 8000 -h /workspace'",
        "READY");
    laptop.start("./assay rent --nodes 2 --max-price 0.50/h --time 1h", "ssh -F");
  }

  private String abandonFineTuning() throws Exception {
    try (Terminal laptop = laptop("lost-earlier")) {
      Files.writeString(laptop.file("data.csv"), "prompt,completion\nNext?,red\nAnd then?,blue\n");
      String said =
          laptop.start(
              "./assay finetune %s data.csv --epochs 1 --batch-size 2 --max-tokens 16 --max-price 1 --no-publish"
                  .formatted(HubModels.CHAT),
              "has a device");
      laptop.kill();
      FileSystemUtils.deleteRecursively(laptop.file(""));
      return first("is (0x[0-9a-f]{64})", said);
    }
  }

  private static String startJob(Terminal laptop, String words) throws IOException {
    return first("order (0x[0-9a-f]{64})", laptop.start("./assay run " + words, ": running"));
  }

  private static void stopMachines(Terminal laptop) throws Exception {
    assertThat(
            laptop.run(
                "! ./assay serve web --port 8000 --max-price 0.50/h --budget 1 --json -- true"))
        .contains("ALREADY_RUNNING");
    assertThat(laptop.json("serve list").at("/services/0/name").asString()).isEqualTo("web");
    laptop.run("./assay serve stop web");
    JsonNode listed = laptop.json("rent list");
    for (String kind : List.of("rentals", "clusters")) {
      assertThat(listed.path(kind)).as(kind).hasSize(1);
      laptop.run("./assay rent stop " + listed.path(kind).path(0).path("name").asString());
    }
  }

  private long paidForJobs() throws Exception {
    String csv =
        team.run("curl -sSf --noproxy '*' \"$ASSAY_NETWORK/v1/jobs.csv?consumer=" + wallet + "\"");
    List<List<String>> rows = csv.lines().map(line -> List.of(line.split(",", -1))).toList();
    // The description, which comes earlier, may contain commas.
    int fromEnd = rows.getFirst().reversed().indexOf("paid");
    List<Long> paid = rows.stream().skip(1).map(row -> units(row.reversed().get(fromEnd))).toList();
    // Four machines, three jobs and the voucher session.
    assertThat(paid).hasSize(8).allMatch(amount -> amount > 0);
    return paid.stream().mapToLong(Long::longValue).sum();
  }

  private static long units(String dollars) {
    return new BigDecimal(dollars).movePointRight(6).longValueExact();
  }

  private static String first(String pattern, String text) {
    Matcher found = Pattern.compile(pattern).matcher(text);
    assertThat(found.find()).as("%s in%n%s", pattern, text).isTrue();
    return found.group(1);
  }
}
