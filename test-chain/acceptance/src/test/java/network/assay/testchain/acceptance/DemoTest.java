package network.assay.testchain.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.tools.OracleToolsCommand;
import network.assay.testchain.devnet.Demo;
import network.assay.testchain.devnet.DemoReport;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Given three providers, one of whom cheats and one of whom is silent, when a consumer buys three
 * times, then the honest one is paid, the cheat is slashed although it calls {@code fail} once it
 * is sampled, and the silent one's job is done elsewhere.
 */
@Tag("integration")
@Tag("core")
class DemoTest {
  @Test
  @Timeout(1_200)
  void theHonestArePaidTheCheatIsSlashedAndTheSilentOneIsPassedOver(@TempDir Path folder) {
    Progress progress = new Progress(new PrintWriter(System.out, true, StandardCharsets.UTF_8));
    DemoReport report = Demo.run(StoryChain.kind(), folder, progress);
    assertThat(report.failures()).isEmpty();
    List<Tuple> jobs =
        report.jobs().stream()
            .map(job -> tuple(job.providerName(), job.attempt(), job.state(), job.verdict()))
            .toList();
    Tuple paid = tuple("honest", 1, "FINAL", "OK");
    Tuple cheated = tuple("cheat", 1, "FINAL", "FRAUD");
    Tuple silent = tuple("silent", 1, "EXPIRED", "NONE");
    Tuple again = tuple("honest", 2, "FINAL", "OK");
    // Where another device is free by then, the silent one is passed over before anything is paid.
    if (jobs.contains(silent)) {
      assertThat(jobs).containsExactlyInAnyOrder(paid, silent, again, cheated);
    } else {
      assertThat(jobs).containsExactlyInAnyOrder(paid, paid, cheated);
    }
    DemoReport.JobRow escape =
        report.jobs().stream()
            .filter(job -> job.providerName().equals("cheat"))
            .findFirst()
            .orElseThrow();
    assertThat(escape.story()).endsWith("called fail to escape");
    assertThat(report.slashes())
        .extracting(DemoReport.SlashRow::jobId, DemoReport.SlashRow::taken)
        .containsExactly(tuple(escape.id(), "3000000"));
    assertThat(report.devices())
        .extracting(
            DemoReport.DeviceRow::name,
            device -> device.quality() >= 670,
            device -> device.deductions().toString().contains("range"),
            device -> Long.parseLong(device.reward()) > 0)
        .containsExactly(tuple("honest", true, false, true), tuple("forged", false, true, false));
    assertThat(report.oracleCount()).isEqualTo(4);
    assertThat(report.gas()).containsKeys("settle", "slash");
    JsonNode json = new JsonMapper().readTree(report.toJson());
    assertThat(json.propertyNames())
        .contains("chain", "elapsedSeconds", "jobs", "slashes", "oracleCount", "gas", "receipts");
    assertThat(report.receipts()).hasSize(3);
    for (String receipt : report.receipts()) {
      StringWriter out = new StringWriter();
      int code =
          OracleToolsCommand.execute(
              new PrintWriter(out, true),
              new PrintWriter(out, true),
              "verify",
              receipt,
              "--deployment",
              report.deployment());
      assertThat(code).as(out.toString()).isZero();
    }
    checkChats(report.chats(), progress);
  }

  private static void checkChats(List<DemoReport.ChatRow> chats, Progress progress) {
    if (chats.isEmpty()) {
      skipWithoutModel(progress);
    }
    assertThat(chats)
        .allMatch(chat -> Long.parseLong(chat.paid()) > 0)
        .extracting(
            DemoReport.ChatRow::providerName,
            DemoReport.ChatRow::audit,
            chat -> Long.parseLong(chat.refunded()) > 0)
        .containsExactly(tuple("honest", "passed", false), tuple("cheat", "failed", true));
  }

  private static void skipWithoutModel(Progress progress) {
    try {
      var _ = HubModels.prepare(HubModels.CHAT, progress);
    } catch (ModelException e) {
      abort("The jobs passed, but no chat ran. " + e.getMessage());
    }
  }
}
