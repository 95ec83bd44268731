package network.assay.testchain.bench.inference;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.agent.engines.Engines;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceipt.AuditState;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.coordinator.client.inference.ProxyServer;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetCheckpoint;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TestChain;
import network.assay.testchain.devnet.TokenSales;
import network.assay.testchain.devnet.Waiting;

/** A whole network with one provider whose reserve is filled, and a consumer's proxy. */
final class BenchedNetwork implements AutoCloseable {
  /** Half the default, which doubles the committee's cost for each window and shortens the run. */
  static final int WINDOW_S = 30;

  static final TokenSales SALES = TokenSales.honest().established(WINDOW_S, 1_000_000);
  private static final String PROVIDER = "provider";

  private final Deque<AutoCloseable> started = new ArrayDeque<>();
  private final Set<Path> settled = new HashSet<>();
  private final Devnet devnet;
  private final CommitteeProcess committee;
  private final InferenceClient client;
  private final OpenAiLoad plain;
  private final OpenAiLoad audited;

  BenchedNetwork(Path folder, int oracles, LocalModel chat, ChatServing serving, Progress progress)
      throws IOException {
    this(folder, oracles, chat.manifest(), serving, _ -> {}, progress);
  }

  /** Four oracles and the provider share the checkpoint's engine. */
  BenchedNetwork(Path folder, DevnetCheckpoint checkpoint, Progress progress) throws IOException {
    this(
        folder,
        4,
        checkpoint.manifest(),
        ChatServing.on(checkpoint.server()),
        devnet -> {
          checkpoint.attachToOracles(devnet);
          checkpoint.attachToProvider(devnet, PROVIDER);
        },
        progress);
  }

  private BenchedNetwork(
      Path folder,
      int oracles,
      Manifest chat,
      ChatServing serving,
      Consumer<Devnet> configure,
      Progress progress)
      throws IOException {
    TokenSales sales =
        new TokenSales(
            SALES.model(),
            SALES.prices(),
            SALES.engine(),
            SALES.windowS(),
            SALES.reserve(),
            (model, options) -> Engines.qualified(model, options.with(serving)));
    ProviderSetup provider =
        ProviderSetup.honest(PROVIDER, "cpu", BigInteger.valueOf(800_000), 1).selling(sales);
    try {
      devnet =
          opened(
              Devnet.prepare(
                  TestChain.Kind.ANVIL,
                  Files.createDirectories(folder),
                  List.of(provider),
                  progress,
                  oracles));
      configure.accept(devnet);
      committee = opened(new CommitteeProcess(devnet.layout(), oracles));
      devnet.startRoles(false);
      client = opened(devnet.inferenceClient("proxy").open());
      plain = new OpenAiLoad(opened(ProxyServer.start(client, 0, false)).baseUrl());
      audited = new OpenAiLoad(opened(ProxyServer.start(client, 0, true)).baseUrl());
      serve(chat);
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private <T extends AutoCloseable> T opened(T part) {
    started.push(part);
    return part;
  }

  void serve(LocalModel model) {
    serve(model.manifest());
  }

  private void serve(Manifest model) {
    devnet.list(model);
    devnet.awaitTokenOffer(client, PROVIDER, model.name());
  }

  int oracles() {
    return devnet.oracleCount();
  }

  OpenAiLoad proxy() {
    return plain;
  }

  /** A proxy whose every request is audited. */
  OpenAiLoad auditedProxy() {
    return audited;
  }

  long committeeCpuNs() {
    return CommitteeProcess.cpuNs(committee.processes());
  }

  /** The provider's llama-server. Its agent is left out, which raises the committee's share. */
  long engineCpuNs() {
    Set<ProcessHandle> oracles = committee.processes().collect(Collectors.toSet());
    return CommitteeProcess.cpuNs(
        ProcessHandle.current()
            .descendants()
            .filter(each -> !oracles.contains(each))
            .filter(each ->
                each.info()
                    .commandLine()
                    .orElse("")
                    .contains("--parallel " + SALES.engine().slots())));
  }

  /** Waits until every response so far has its final audit state, and counts the new re-runs. */
  long awaitAudits() throws IOException {
    List<Path> fresh;
    try (Stream<Path> files = Files.list(client.receiptFolder())) {
      fresh = files.filter(file -> file.toString().endsWith(".json")).filter(settled::add).toList();
    }
    long reRuns = 0;
    for (Path file : fresh) {
      Bytes32 id = InferenceReceipt.parse(Files.readAllBytes(file)).response().message().request();
      Waiting.until(
          "the audit state of " + id,
          Duration.ofMinutes(10),
          () -> client.receipt(id).audit().state() != AuditState.PENDING);
      InferenceReceipt.Audit audit = client.receipt(id).audit();
      if (audit.state() != AuditState.PASSED && audit.state() != AuditState.NOT_SAMPLED) {
        throw new DevnetException(
            "The honest response " + id + " ended as " + audit.state().jsonName() + ".");
      }
      reRuns += audit.results().size();
    }
    return reRuns;
  }

  @Override
  public void close() {
    while (!started.isEmpty()) {
      try {
        started.pop().close();
      } catch (Exception e) {
        System.err.println("A part of the network did not stop cleanly: " + e);
      }
    }
  }
}
