package network.assay.agent.gpu;

/**
 * The NVML return codes that the agent handles.
 *
 * <p>Source: NVIDIA, "NVML API Reference Guide", chapter "Device Enums", type {@code nvmlReturn_t}.
 */
final class NvmlReturn {

  static final int SUCCESS = 0;
  static final int NOT_SUPPORTED = 3;
  static final int NO_PERMISSION = 4;
  static final int DRIVER_NOT_LOADED = 9;
  static final int FUNCTION_NOT_FOUND = 13;
  static final int GPU_IS_LOST = 15;
  static final int RESET_REQUIRED = 16;
  static final int VERSION_MISMATCH = 18;

  private NvmlReturn() {}

  /** Returns a log message for the code. An unknown code is shown as its number. */
  static String describe(int code) {
    return switch (code) {
      case SUCCESS -> "success";
      case NOT_SUPPORTED -> "this GPU does not support the query (NVML 3)";
      case DRIVER_NOT_LOADED -> "the NVIDIA driver is not loaded (NVML 9)";
      case FUNCTION_NOT_FOUND -> "the driver's library is older than this query (NVML 13)";
      case GPU_IS_LOST -> "the GPU fell off the bus (NVML 15)";
      case RESET_REQUIRED -> "the GPU needs a reset (NVML 16)";
      case VERSION_MISMATCH ->
          "the loaded driver and its library differ in version, so reboot (NVML 18)";
      default -> "NVML returned code " + code;
    };
  }
}
