// Reads the result files of TestWorker and formats the summary.

/**
 * @typedef {{outcome: string, name: string, reason: string, method?: string, seconds?: number}} Result
 * @typedef {{results: Result[], seconds: number | undefined, cpuSeconds: number}} ClassResult
 *   `seconds` is set once the class has finished.
 */

const MAX_REASON_LENGTH = 500;

/**
 * A class that did not start or did not finish counts as a failed test.
 *
 * @param {string} label
 * @param {string | undefined} text The result file, if there is one.
 * @returns {ClassResult}
 */
export function parseClassResult(label, text) {
  const rows = (text ?? "").split("\n").flatMap((line) => (line ? [line.split("\t")] : []));
  const end = rows.find(([kind]) => kind === "finished");
  const results = rows
    .filter((row) => row !== end)
    .map(([outcome, method, reason = "", millis = "0"]) => {
      return { outcome, name: method ? `${label}.${method}` : label, method, reason, seconds: Number(millis) / 1000 };
    });
  if (end) return { results, seconds: Number(end[1]) / 1000, cpuSeconds: Number(end[2]) / 1000 };
  const reason = text === undefined ? "The class was not run." : "The JVM ended or timed out while it ran this class.";
  return { results: [...results, { outcome: "failed", name: label, reason }], seconds: undefined, cpuSeconds: 0 };
}

/**
 * The CPU seconds in the output of the shell's `times`.
 *
 * @param {string} text
 */
export function parseTimes(text) {
  const parts = [...text.replaceAll(",", ".").matchAll(/(\d+)m *([\d.]+)s/g)];
  return parts.reduce((sum, [, minutes, seconds]) => sum + 60 * Number(minutes) + Number(seconds), 0);
}

/**
 * What a script or a test reported as left out, by printing "SKIPPED: " and the reason.
 *
 * @param {string} name
 * @param {string} log
 * @returns {Result[]}
 */
export function skipsInLog(name, log) {
  return [...log.matchAll(/^(?:\[.*?\] )?SKIPPED: (.*)/gm)].map(([, reason]) => ({ outcome: "skipped", name, reason }));
}

/**
 * The tests in the output of `forge test`.
 *
 * @param {string} log
 * @returns {Result[]}
 */
export function parseForgeLog(log) {
  const outcomes = new Map(Object.entries({ PASS: "passed", FAIL: "failed", SKIP: "skipped" }));
  // After this heading forge lists the failures a second time.
  const [firstListing] = log.split(/^Failing tests:/m);
  const lines = [...firstListing.matchAll(/^\[(PASS|FAIL|SKIP)(?::? (.*))?\](?: (\w+)\(|$)/gm)];
  return lines.map(([, kind, reason, test]) => ({
    outcome: outcomes.get(kind) ?? "failed",
    name: `forge ${test ?? "test"}`,
    reason: reason ?? "",
  }));
}

/**
 * One entry for each reason, so that a missing folder takes one line and not a hundred.
 *
 * @param {Result[]} skips
 */
function groupedByReason(skips) {
  return [...new Set(skips.map(({ reason }) => reason))].map((reason) => {
    const [first, ...others] = skips.filter((skip) => skip.reason === reason);
    return others.length === 0 ? first : { ...first, name: `${first.name} and ${others.length} more` };
  });
}

/**
 * @param {Result[]} results
 * @param {Map<string, number>} cpuSecondsByClass
 * @param {Map<string, number>} cpuSecondsByPart By module and step.
 * @param {string[]} notes
 * @returns {string}
 */
export function summary(results, cpuSecondsByClass, cpuSecondsByPart, notes = []) {
  /** @param {string} outcome */
  const having = (outcome) => results.filter((result) => result.outcome === outcome);
  /** @param {Result} result */
  const describe = ({ name, reason }) => `  ${name}: ${reason.slice(0, MAX_REASON_LENGTH) || "No reason was given."}`;
  /** @type {(heading: string, lines: string[]) => string[]} */
  const section = (heading, lines) => (lines.length > 0 ? [heading, ...lines, ""] : []);
  /** @param {Map<string, number>} times */
  const ranked = (times) =>
    [...times].sort((a, b) => b[1] - a[1]).map(([name, seconds]) => `${seconds.toFixed(1).padStart(8)} s  ${name}`);
  const cpuMinutes = [...cpuSecondsByPart.values()].reduce((sum, seconds) => sum + seconds, 0) / 60;
  return [
    ...section("Test classes with the most CPU time:", ranked(cpuSecondsByClass).slice(0, 10)),
    ...section(`CPU time, with child processes (${cpuMinutes.toFixed(1)} minutes):`, ranked(cpuSecondsByPart)),
    ...section("Skipped:", groupedByReason(having("skipped")).map(describe)),
    ...section("Failed:", having("failed").map(describe)),
    ...notes.map((note) => `${note}\n`),
    ["passed", "failed", "skipped"].map((outcome) => `${having(outcome).length} ${outcome}`).join(", "),
  ].join("\n");
}
