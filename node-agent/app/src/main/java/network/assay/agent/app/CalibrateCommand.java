package network.assay.agent.app;

import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import network.assay.agent.gpu.matrix.Calibration;
import network.assay.agent.gpu.matrix.EngineException;
import network.assay.agent.gpu.matrix.Engines;
import network.assay.agent.gpu.matrix.MatrixEngine;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.work.OperandGenerator;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Measures a reference GPU in a GPU challenge, and prints the profile for its device class. */
@Command(
    name = "calibrate",
    description = {
      "Measure this machine's GPU as the reference of its class.",
      "Put the printed profile into every oracle's configuration (docs/provide/gpu-classes.md).",
      "Run it on a known GPU that is otherwise idle."
    },
    mixinStandardHelpOptions = true)
final class CalibrateCommand implements Callable<Integer> {
  private static final long MIB = 1L << 20;
  private static final int RUNS_MAX = 10_000;

  @Spec CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--class",
      required = true,
      description = "Name of the device class, as used in offers.")
  String deviceClass = "";

  @Option(
      names = "--engine",
      defaultValue = "auto",
      description =
          "Engine: auto, cublas, onnx, cuda, cuda-bf16, opencl or java. Default: "
              + "${DEFAULT-VALUE}.")
  String engine = "auto";

  @Option(
      names = "--allow-fallback",
      description = "Calibrate without a tuned library. Weaker devices can then pass the class.")
  boolean allowFallback;

  @Option(names = "--card", defaultValue = "0", description = "Index of the GPU, counted from 0.")
  int card;

  @Option(
      names = "--n",
      defaultValue = "16384",
      description = "Matrix size, a multiple of 64. Default: ${DEFAULT-VALUE}.")
  int n = 16_384;

  @Option(
      names = "--seconds",
      defaultValue = "10",
      description = "Minimum duration of the challenge's work. Default: ${DEFAULT-VALUE}.")
  double seconds = 10;

  @Option(
      names = "--memory-mib",
      defaultValue = "-1",
      description = "Memory to fill, or 0 for none. Default: 90%% of the GPU's memory.")
  long memoryMib = -1;

  @Option(
      names = "--round-trip-ms",
      defaultValue = "200",
      description = "95th percentile of the round trip to the oracles. Default: ${DEFAULT-VALUE}.")
  long roundTripMs = 200;

  @Option(
      names = "--slot-s",
      defaultValue = "3600",
      description = "Interval between challenges, in seconds. Default: ${DEFAULT-VALUE}.")
  long slotS = 3_600;

  @Option(
      names = "--runs",
      defaultValue = "30",
      description = "Number of runs. The median is used. Default: ${DEFAULT-VALUE}.")
  int runs = 30;

  @Option(names = "--json", description = "Print the result as JSON.")
  boolean json;

  @Override
  public Integer call() {
    if (!OperandGenerator.isSize(n) || runs < 1 || runs > RUNS_MAX || seconds < 0) {
      throw new ConfigProblem(
          ("--n must be a multiple of 64 up to 65536, --runs from 1 to 10000 and --seconds at"
                  + " least 0, but they are %s, %s and %s.")
              .formatted(n, runs, seconds));
    }
    try (MatrixEngine opened = Engines.open(engine, card)) {
      requireTuned(opened);
      Calibration measured =
          Calibration.measure(
              opened,
              new Calibration.Wish(
                  Keccak.hashUtf8(deviceClass),
                  n,
                  (long) (seconds * 1_000),
                  memoryBytes(opened),
                  roundTripMs,
                  slotS,
                  runs),
              System::nanoTime);
      print(opened.describe(), measured);
      return 0;
    } catch (EngineException e) {
      throw new ConfigProblem(String.valueOf(e.getMessage()), e);
    }
  }

  private void requireTuned(MatrixEngine opened) {
    if (!opened.isTuned() && !allowFallback) {
      throw new ConfigProblem(
          "The engine ("
              + opened.describe()
              + ") is a slow fallback, so a weaker device with a tuned library could pass this class."
              + " Use --engine cublas on an NVIDIA GPU or --engine onnx on a CPU, or accept that with --allow-fallback.");
    }
  }

  private long memoryBytes(MatrixEngine opened) {
    if (memoryMib >= 0) {
      return memoryMib * MIB;
    }
    return opened.isCard() ? opened.memoryBytes() / 10 * 9 : 0;
  }

  private void print(String where, Calibration measured) {
    ClassProfile profile = measured.profile();
    Map<String, Object> configured = new LinkedHashMap<>();
    configured.put("deviceClass", deviceClass);
    configured.put("n", profile.n());
    configured.put("rounds", profile.rounds());
    configured.put("memoryWidth", profile.memoryWidth());
    configured.put("workMs", profile.workMs());
    configured.put("roundTripMs", profile.roundTripMs());
    configured.put("openMs", profile.openMs());
    configured.put("slotS", profile.slotS());
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("engine", where);
    all.put("runs", measured.runs());
    all.put("fastestMs", measured.fastestMs());
    all.put("slowestMs", measured.slowestMs());
    all.put("fillMs", measured.fillMs());
    all.put("profile", configured);
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(Json.write(all));
      return;
    }
    all.forEach((name, value) -> out.printf("%-12s %s%n", name, value));
    out.println(
        "Put the profile, as --json prints it, into \"challenges\" of every oracle's configuration:"
            + " docs/provide/gpu-classes.md.");
  }
}
