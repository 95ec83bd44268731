package network.assay.testchain.bench.busy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.testchain.bench.busy.roles.HostedTeam;
import network.assay.testchain.bench.busy.roles.SimulatedTees;
import network.assay.testchain.bench.busy.roles.Team;
import network.assay.testchain.bench.busy.roles.Testnet;
import network.assay.testchain.bench.busy.standin.StandInEngine;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.Progress;
import tools.jackson.databind.JsonNode;

/** Runs teams of coding agents through a network of real processes. */
record BusyBench(BusyLoad load, Mode mode, Progress progress) {
  /** How the teams buy. */
  enum Mode {
    PROXY,
    SEALED,
    HOSTED
  }

  BusyBench(BusyLoad load, Progress progress) {
    this(load, Mode.PROXY, progress);
  }

  Results run(Path folder) throws IOException {
    Results results = Results.empty();
    boolean isSealed = mode == Mode.SEALED;
    int proxies = mode == Mode.HOSTED ? 0 : load.teams();
    try (Testnet network = new Testnet(folder, load.devices(), proxies, progress)) {
      if (isSealed) {
        SimulatedTees.install(network, folder);
      }
      network.startRoles(progress);
      JsonNode offer = network.offer();
      results.figures().put("a device's slots", offer.path("freeSlots").asLong());
      results.figures().put("a device's context, tokens", offer.path("contextTokens").asLong());
      List<? extends Team> teams = teams(network);
      List<CodingAgent> agents = codingAgents(teams);
      Settlement settlement = new Settlement(network, teams);
      ResourceFigures resources = new ResourceFigures(network, load);

      TurnFigures turns = sendTurns(network, agents, results);
      turns.addTo(results);
      resources.addUtilisation(results.figures());

      progress.say(
          "%,d of %,d turns were answered. Waiting for their windows and audits."
              .formatted(turns.answered().size(), load.requests()));
      settlement.commitWindows(turns.answered().size(), results);
      if (isSealed) {
        settlement.countUnsealed(results);
      } else {
        settlement.awaitAudits(results);
      }
      resources.addRoles(results.figures());
      progress.say("Closing the teams' sessions, and waiting for their refunds.");
      settlement.closeSessions(results);
    }
    return results;
  }

  private List<? extends Team> teams(Testnet network) {
    return mode == Mode.HOSTED
        ? Stream.generate(() -> new HostedTeam(network, load.agents())).limit(load.teams()).toList()
        : network.proxies();
  }

  List<CodingAgent> codingAgents(List<? extends Team> teams) {
    ClientApi[] apis = ClientApi.values();
    List<CodingAgent> agents = new ArrayList<>();
    for (Team team : teams) {
      for (int i = 0; i < load.agents(); i++) {
        String key = team.createKey("agent-" + i);
        agents.add(new CodingAgent(load, apis[i % apis.length], team.url(), key, agents.size()));
      }
    }
    return agents;
  }

  private TurnFigures sendTurns(Testnet network, List<CodingAgent> agents, Results results) {
    progress.say("%,d coding agents send %d turns each.".formatted(agents.size(), load.turns()));
    try (SlowUploads uploads = new SlowUploads(network.coordinator().port(), load.slowUploads());
        Traffic traffic = new Traffic(agents, load.turns(), load.turnInterval(), progress)) {
      traffic.awaitMiddle();
      progress.say("Restarting a provider's agent.");
      Restart restart = Restart.of(network.agents().getFirst().process());
      List<Turn> turns = traffic.awaitEnd();
      results.figures().put("slow uploads started", uploads.started());
      return new TurnFigures(load, turns, restart);
    }
  }

  /** Sends one device's share of the first turns straight to an engine. */
  String measureEngineAlone() {
    progress.say("Sending the first turns to an engine without Assay.");
    try (StandInEngine engine = new StandInEngine()) {
      List<CodingAgent> agents =
          IntStream.range(0, Math.ceilDiv(load.teams() * load.agents(), load.devices()))
              .mapToObj(seed -> new CodingAgent(load, ClientApi.CHAT, engine.url(), "unused", seed))
              .toList();
      try (Traffic traffic = new Traffic(agents, 1, load.turnInterval(), progress)) {
        List<Turn> turns = traffic.awaitEnd();
        return "%d of %d answered; first token: median %,d ms, longest %,d ms"
            .formatted(
                turns.stream().filter(Turn::isAnswered).count(),
                agents.size(),
                TurnFigures.firstTokenMs(turns, 50),
                TurnFigures.firstTokenMs(turns, 100));
      }
    }
  }
}
