// The options of test JVMs, chosen for the least CPU time in a run of a few minutes.
import { join } from "node:path";
import { LARGE_PAGES } from "./modules.mjs";
import { RUNNER } from "./paths.mjs";

const COMMON = [
  "-enableassertions",
  "--enable-native-access=ALL-UNNAMED",
  "--sun-misc-unsafe-memory-access=allow",
  "-XX:+UseSerialGC",
  // Each time that the heap or the metaspace grows, it costs a full collection.
  ...["-Xms768m", "-XX:MetaspaceSize=256m"],
  ...LARGE_PAGES,
];

/** At its default thresholds, the optimising compiler takes two fifths of a short run's CPU time. */
const OPTIMISE_HOT_CODE = [
  ...["-XX:Tier4InvocationThreshold=100000", "-XX:Tier4MinInvocationThreshold=10000"],
  ...["-XX:Tier4CompileThreshold=300000", "-XX:Tier4BackEdgeThreshold=400000"],
];

/**
 * Services have too much code to optimise, but only the optimising compiler uses the CPU's instructions for AES and
 * SHA-256. That code needs no profile, and collecting one would slow down the rest.
 */
const OPTIMISE_CRYPTOGRAPHY = [
  "-XX:+UnlockDiagnosticVMOptions",
  `-XX:CompilerDirectivesFile=${join(RUNNER, "jit-directives.json")}`,
  ...["Calls", "Branches", "VirtualCalls", "InlinedCalls", "Checkcasts"].map((kind) => `-XX:-C1Profile${kind}`),
  "-XX:TypeProfileLevel=0",
];

/** Only the networks of these modules encrypt and hash enough to repay the extra compilations. */
const ENCRYPTING_MODULES = ["oracle/node", "test-chain/acceptance"];

/**
 * @param {string} module
 * @param {string} jitLevel The property test.jitLevel of its POM.
 */
export function jvmOptions(module, jitLevel) {
  if (jitLevel === "1" && ENCRYPTING_MODULES.includes(module)) return [...COMMON, ...OPTIMISE_CRYPTOGRAPHY];
  return [...COMMON, ...OPTIMISE_HOT_CODE, `-XX:TieredStopAtLevel=${jitLevel}`];
}
