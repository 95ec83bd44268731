// Which tests each tier has, and how long they are expected to take.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CACHE, RUNNER } from "./paths.mjs";

/** @import { TestClass } from "./modules.mjs" */

/** Rough seconds of the longest classes. They set the order until this machine has measured its own. */
const SLOW = JSON.parse(readFileSync(join(RUNNER, "slow-classes.json"), "utf8"));
const DEFAULT = { excludedTags: ["deep"], classLimitS: 1800 };
const DEEP = { excludedTags: [], classLimitS: 9000 };
const TIERS = {
  quick: { excludedTags: ["integration", "deep"], classLimitS: 600 },
  core: DEFAULT,
  rest: DEFAULT,
  default: DEFAULT,
  deep: DEEP,
  shard: DEEP,
  named: DEEP,
};

export class Tier {
  /** @param {keyof typeof TIERS} name A shard has only deep tests. */
  constructor(name) {
    this.name = name;
    /** @type {string[]} */
    this.excludedTags = TIERS[name].excludedTags;
    this.isDeep = !this.excludedTags.includes("deep");
    this.classLimitS = TIERS[name].classLimitS * Math.max(1, Number(process.env.ASSAY_TEST_SCALE ?? 1));
    const others = this.excludedTags.map((tag) => `!${tag}`).join(" & ") || "any() | none()";
    this.tagExpression = name === "shard" ? "deep" : others;
    const durations = TIERS[name] === DEFAULT ? "default" : name;
    this.file = join(CACHE, `test-durations-${durations}-${process.env.ASSAY_TEST_CHAIN}.json`);
    this.measured = this.readDurations();
  }

  /** @param {TestClass} testClass */
  includes({ tags }) {
    if (tags.some((tag) => this.excludedTags.includes(tag))) return false;
    const isCore = tags.includes("core") || !tags.includes("integration");
    if (this.name === "core") return isCore;
    return this.name !== "rest" || !isCore;
  }

  /** @param {TestClass} testClass */
  secondsOf({ name, tags, hasDeepTests }) {
    const key = name.split(".").slice(-2).join(".");
    const listed = (this.isDeep ? SLOW.deep[key] : undefined) ?? SLOW.default[key];
    const usual = name.includes(".acceptance.") ? 60 : tags.length > 0 ? 15 : 2;
    return Math.max(0.1, this.measured[name] ?? listed ?? usual + (hasDeepTests && this.isDeep ? 150 : 0));
  }

  /** @returns {Record<string, number>} */
  readDurations() {
    try {
      return JSON.parse(readFileSync(this.file, "utf8"));
    } catch {
      return {};
    }
  }

  /** @param {Record<string, number>} secondsByClass */
  remember(secondsByClass) {
    try {
      mkdirSync(CACHE, { recursive: true });
      writeFileSync(this.file, JSON.stringify({ ...this.readDurations(), ...secondsByClass }));
    } catch {
      // With a read-only cache the next run only uses a less exact order.
    }
  }
}
