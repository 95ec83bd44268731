// The libraries of a release, as a Maven repository in an archive.
import { rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { filesUnder, ROOT } from "../runner/paths.mjs";
import { exec, tarOptions, VERSION } from "./support.mjs";

export const LIBRARIES = `assay-${VERSION}-libraries`;
/** The consumer SDK depends on the other libraries. */
const MODULES = ["-pl", "coordinator/client", "-am"];

/**
 * Writes each library with its POM, sources and Javadoc.
 *
 * @param {string} maven
 * @param {string} file
 */
export function writeLibraries(maven, file) {
  const repository = join(ROOT, "target", LIBRARIES);
  rmSync(repository, { recursive: true, force: true });
  const options = ["-B", "-q", "-T1C", "-Dfast", "-Dmaven.test.skip=true", "-Prelease"];
  exec(maven, [...options, ...MODULES, `-DaltDeploymentRepository=release::file:${repository}`, "deploy"]);
  // Only this project's tests use the fixture jars.
  for (const path of filesUnder(repository)) if (path.includes("-tests.jar")) rmSync(join(repository, path));
  exec("tar", [...tarOptions(0), "-czf", file, "-C", dirname(repository), basename(repository)]);
}
