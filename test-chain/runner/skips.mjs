// The reasons for which CI may skip a test. Any other skip fails there, so that a missing tool cannot hide a test.

/** @import { Result } from "./results.mjs" */

const LISTED_REASONS = [
  // It is not in the repository.
  /The public data \S+ is missing/,
  // The default tests install none of these tools.
  /no nvcc on this machine/,
  /Helm is missing/,
  /Besu is not installed/,
  /It runs with --chain besu/,
  // With --chain besu.
  /It needs Anvil/,
  /Besu cannot advance its time/,
  // Only some machines have BF16 instructions.
  /vLLM's kernels for this checkpoint need a CPU with/,
];

/**
 * In CI, turns a skip whose reason is not listed into a failure.
 *
 * @param {Result} result
 * @param {string} ci The variable that CI services set.
 * @returns {Result}
 */
export function checkSkip(result, ci) {
  const isCi = !["", "0", "false"].includes(ci.toLowerCase());
  const { outcome, reason } = result;
  if (!isCi || outcome !== "skipped" || LISTED_REASONS.some((listed) => listed.test(reason))) return result;
  return { ...result, outcome: "failed", reason: `test-chain/runner/skips.mjs does not list this skip: ${reason}` };
}
