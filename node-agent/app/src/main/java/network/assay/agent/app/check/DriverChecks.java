package network.assay.agent.app.check;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import network.assay.agent.app.fault.FaultDetector;
import network.assay.agent.app.fault.GpuWarning;
import network.assay.agent.app.host.GpuPlan;
import network.assay.agent.app.host.LocalServer;
import network.assay.agent.app.inference.InferenceConfig;
import network.assay.agent.execute.Gpu;
import network.assay.agent.execute.GpuErrors;
import network.assay.agent.gpu.NoGpu;
import network.assay.agent.runtime.container.host.Cdi;
import network.assay.contracts.service.preflight.Finding;
import network.assay.contracts.service.preflight.GpuDriver;

/** The GPUs and their driver. */
public final class DriverChecks {
  private static final String REPAIR =
      "reset the GPU, or reboot if it is lost or the reset fails; see docs/provide/alerts.md";

  /** The first with CUDA 13. */
  private static final int VLLM_DRIVER_MIN = 580;

  private DriverChecks() {}

  /** A driver's GPUs, and the results of their checks. */
  public record Result(Gpu gpu, List<Finding> findings) {}

  /** Opens and checks the driver on a daemon thread, because a hung call cannot be interrupted. */
  public static Result open(Supplier<Gpu> driver, boolean hasGpu, Duration timeout)
      throws InterruptedException {
    FutureTask<Result> task =
        new FutureTask<>(() -> {
          Gpu gpu = driver.get();
          return new Result(gpu, run(gpu, hasGpu));
        });
    Thread.ofPlatform().daemon().name("driver-check").start(task);
    try {
      return task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      return failed("it did not respond within " + timeout.toSeconds() + " s");
    } catch (ExecutionException e) {
      return failed(String.valueOf(e.getCause()));
    }
  }

  private static Result failed(String cause) {
    return new Result(
        new NoGpu(cause),
        List.of(Finding.stop("driver", cause, "reboot, and check that nvidia-smi answers")));
  }

  /**
   * Checks the driver and each GPU.
   *
   * @param hasGpu see {@link #machineHasGpu}
   */
  public static List<Finding> run(Gpu gpu, boolean hasGpu) {
    if (gpu.cards().isEmpty() && hasGpu) {
      return List.of(
          Finding.stop(
              "driver",
              "the PCI bus or a CDI file shows an NVIDIA GPU, but the driver lists none: "
                  + gpu.describe(),
              "install the driver if it is missing, reboot and check nvidia-smi, or delete the CDI file of a removed GPU"));
    }
    if (gpu.cards().isEmpty()) {
      return List.of(
          Finding.look(
              "driver",
              gpu.describe(),
              "to sell a GPU, install its driver, reboot, and check that nvidia-smi lists it"));
    }
    String version = gpu.driverVersion().isEmpty() ? "unknown" : gpu.driverVersion();
    List<Finding> found = new ArrayList<>();
    found.add(Finding.good("driver", "version " + version + ", " + gpu.describe()));
    List<GpuErrors> errors = gpu.errors();
    for (int index = 0; index < errors.size(); index++) {
      String name = "GPU " + index;
      if (errors.get(index).lost()) {
        found.add(Finding.stop(name, "it does not respond", REPAIR));
      }
      FaultDetector.reported(name, errors.get(index), Instant.now().getEpochSecond())
          .forEach(fault -> found.add(Finding.stop(name, fault.detail(), REPAIR)));
      GpuWarning.in(errors.get(index))
          .forEach(warning -> found.add(Finding.look(name, warning.detail(), warning.remedy())));
    }
    return found;
  }

  /** The models' servers that the agent would not use. */
  public static List<Finding> forModels(List<InferenceConfig.Model> models, GpuPlan plan) {
    List<Finding> found = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (InferenceConfig.Model model : models) {
      String check = "model " + model.name();
      if (!names.add(model.name())) {
        found.add(
            Finding.look(
                check,
                "only its first entry is used",
                "give one vLLM server all its GPUs with -dp, or run an agent for each server"));
      }
      List<String> gpus = model.chat().gpus();
      if (model.chat().vllm().isPresent() && plan.named(gpus).size() < gpus.size()) {
        found.add(
            Finding.stop(
                check,
                "the driver does not list all of its gpus",
                "use the numbers or UUIDs that nvidia-smi -L prints"));
      }
    }
    return found;
  }

  /**
   * A server that answers has a build that fits the driver. Only NVIDIA's versions have three
   * digits.
   */
  public static List<Finding> forVllm(String version, List<LocalServer> servers) {
    boolean tooOld =
        version.matches("\\d{3}\\..*")
            && Integer.parseInt(version.substring(0, 3)) < VLLM_DRIVER_MIN;
    if (!tooOld || servers.stream().allMatch(LocalServer::answers)) {
      return List.of();
    }
    return List.of(
        Finding.stop(
            "driver for vLLM",
            "version " + version + " is too old for CUDA 13",
            "install NVIDIA's driver " + VLLM_DRIVER_MIN + " or later"));
  }

  /** Whether the PCI bus or a CDI file shows an NVIDIA GPU. Neither needs a working driver. */
  public static boolean machineHasGpu() {
    try {
      return GpuDriver.hasNvidiaCard(Path.of("/sys/bus/pci/devices"))
          || Cdi.defaults().names().stream().anyMatch(name -> name.startsWith("nvidia.com/gpu="));
    } catch (IOException _) {
      return false;
    }
  }
}
