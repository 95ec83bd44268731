// Writes results in the XML format that CI servers and IDEs read.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/**
 * @import { ClassResult, Result } from "./results.mjs"
 * @typedef {ClassResult & {name: string}} Report A test class, or a step such as the build.
 */

const ELEMENTS = new Map(Object.entries({ failed: "failure", skipped: "skipped" }));
/** XML cannot hold most of these, not even as references. */
const ILLEGAL = /[\p{Cc}\p{Cs}\uFFFE\uFFFF]/gu;

/** @param {Record<string, string | number>} values */
function attributes(values) {
  /** @param {string} text */
  const escaped = (text) => text.replace(ILLEGAL, " ").replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);
  return Object.entries(values).map(([name, value]) => `${name}="${escaped(String(value))}"`).join(" ");
}

/**
 * @param {string} classname
 * @param {Result} result
 */
function testCase(classname, { outcome, name, method, reason, seconds = 0 }) {
  const element = ELEMENTS.get(outcome);
  const detail = element ? `<${element} ${attributes({ message: reason })}/>` : "";
  return `  <testcase ${attributes({ classname, name: method || name, time: seconds })}>${detail}</testcase>`;
}

/** @param {Report} report */
export function junitXml({ name, results, seconds = 0, cpuSeconds }) {
  /** @param {string} outcome */
  const count = (outcome) => results.filter((result) => result.outcome === outcome).length;
  const totals = { tests: results.length, failures: count("failed"), errors: 0, skipped: count("skipped") };
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuite ${attributes({ name, ...totals, time: seconds })}>`,
    `  <properties><property ${attributes({ name: "cpuSeconds", value: cpuSeconds })}/></properties>`,
    ...results.map((result) => testCase(name, result)),
    "</testsuite>\n",
  ].join("\n");
}

/**
 * @param {string} folder
 * @param {Report[]} reports
 */
export function writeReports(folder, reports) {
  mkdirSync(folder, { recursive: true });
  for (const report of reports.filter(({ results }) => results.length > 0)) {
    writeFileSync(join(folder, `TEST-${report.name.replace(/[ /]/g, "-")}.xml`), junitXml(report));
  }
}
