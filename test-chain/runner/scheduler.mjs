// Decides what runs next. Integration tests mostly wait for blocks and other processes, so more of them run at once
// than there are cores, and a share of the slots is kept for CPU-bound work that fills the gaps.
import { setTimeout as sleep } from "node:timers/promises";

/**
 * @typedef {object} Task
 * @property {boolean} cpuBound
 * @property {() => number} demand The estimated seconds of work for one more process, or 0 if none can start now.
 * @property {() => Promise<void>} start Runs one process.
 * @property {number} [slots] How many slots the process takes; 1 by default.
 */

/**
 * How many processes run at once, unless ASSAY_TEST_JOBS says otherwise.
 *
 * @param {import("./options.mjs").Options} options
 * @param {number} cores
 */
export function defaultSlots({ mode, argument }, cores) {
  // One class of this shard needs 20 GB of memory for its engines.
  if (mode === "deep" && argument?.split(",").includes("vllm")) return 1;
  return mode === "quick" ? cores : Math.ceil(1.5 * cores);
}

/**
 * The task with the most work waiting, or nothing if all slots are taken.
 *
 * @param {Task[]} tasks
 * @param {Task[]} running One entry for each running process.
 * @param {number} slots
 * @returns {Task | undefined}
 */
export function next(tasks, running, slots) {
  if (running.reduce((sum, task) => sum + (task.slots ?? 1), 0) >= slots) return undefined;
  const ready = tasks
    .map((task) => ({ task, demand: task.demand() }))
    .filter(({ demand }) => demand > 0)
    .sort((a, b) => b.demand - a.demand)
    .map(({ task }) => task);
  const wantsCpuBound = running.filter((task) => task.cpuBound).length < slots / 4;
  return ready.find((task) => task.cpuBound === wantsCpuBound) ?? ready[0];
}

/**
 * Runs `first` and then the tasks as they become ready, until nothing runs and nothing is ready.
 *
 * @param {Task[]} first
 * @param {Task[]} tasks
 * @param {number} slots
 */
export async function runAll(first, tasks, slots) {
  /** @type {Task[]} */
  const running = [];
  /** @param {Task} task */
  const launch = (task) => {
    running.push(task);
    task.start().then(() => running.splice(running.indexOf(task), 1));
  };
  first.forEach(launch);
  for (;;) {
    const task = next(tasks, running, slots);
    if (task) launch(task);
    else if (running.length === 0) return;
    else await sleep(200);
  }
}
