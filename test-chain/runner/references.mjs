// Which classes refer to which, read from the compiled classes. A nested class counts as its top-level class.
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { filesUnder } from "./paths.mjs";

/** Also matches a name in a string, as used for reflection and to start a process. */
const CLASS_NAME = /network[./]assay[./](?:[a-z]\w*[./])*[A-Z]\w*/g;

/**
 * For each class, the classes that refer to it. A service interface refers to its registered implementations.
 *
 * @param {string[]} folders
 * @returns {Map<string, Set<string>>}
 */
export function readReferrers(folders) {
  const referrers = new Map();
  for (const folder of folders) {
    for (const file of filesUnder(folder).filter((name) => /\.class$|^META-INF\/services\//.test(name))) {
      const own = file.endsWith(".class") ? file.replace(/[$.].*/, "").replaceAll("/", ".") : basename(file);
      for (const found of new Set(readFileSync(join(folder, file), "latin1").match(CLASS_NAME))) {
        const name = found.replaceAll("/", ".");
        referrers.set(name, (referrers.get(name) ?? new Set()).add(own));
      }
    }
  }
  return referrers;
}

/**
 * The classes that reach one of the targets, each with the number of references on its shortest path.
 *
 * @param {string[]} targets
 * @param {Map<string, Set<string>>} referrers
 */
export function distancesTo(targets, referrers) {
  const distances = new Map(targets.map((name) => [name, 0]));
  // Iteration also visits the entries that it adds, in order.
  for (const [name, distance] of distances) {
    for (const next of referrers.get(name) ?? []) if (!distances.has(next)) distances.set(next, distance + 1);
  }
  return distances;
}
