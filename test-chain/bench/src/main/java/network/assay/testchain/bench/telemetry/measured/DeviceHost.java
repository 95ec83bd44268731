package network.assay.testchain.bench.telemetry.measured;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.service.measure.OracleConnections;
import network.assay.contracts.service.measure.Responder;

/** The process behind the throttled link: {@code DeviceHost STRATEGY ORACLE_URL...}. */
public final class DeviceHost {
  /** How a host uses its one link. */
  enum Strategy {
    ONE_KEY(1),
    TEN_KEYS(10),
    /** Each key avoids one oracle, which a median forgives, and leaves the link to the others. */
    TEN_ADAPTING_KEYS(10),
    CROWD(200);

    private final int keys;

    Strategy(int keys) {
      this.keys = keys;
    }

    boolean connects(int key, int oracle) {
      return this != TEN_ADAPTING_KEYS || key % LinkLab.ORACLES != oracle;
    }

    long keysAt(int oracle) {
      return IntStream.range(0, keys).filter(key -> connects(key, oracle)).count();
    }
  }

  private DeviceHost() {}

  /** Runs until its standard input ends. */
  public static void main(String[] args) throws IOException {
    Strategy strategy = Strategy.valueOf(args[0]);
    List<OracleConnections> devices = new ArrayList<>();
    for (int key = 0; key < strategy.keys; key++) {
      Map<Address, URI> urls = new HashMap<>();
      for (int oracle = 0; oracle < LinkLab.ORACLES; oracle++) {
        if (strategy.connects(key, oracle)) {
          urls.put(ScriptedNetwork.oracle(oracle), URI.create(args[1 + oracle]));
        }
      }
      Responder responder =
          Responder.ofDevice(
              Schedule.DEFAULT,
              ScriptedNetwork.DOMAIN,
              ScriptedNetwork.key("device " + key),
              Map.of());
      devices.add(new OracleConnections(Schedule.DEFAULT, () -> urls, responder, _ -> {}));
    }
    var _ = System.in.readAllBytes();
    devices.forEach(OracleConnections::close);
  }
}
