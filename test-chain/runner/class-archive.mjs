// Class data sharing for a module's test JVMs and the JVMs that they start. An archive holds only the libraries'
// classes, so it stays valid while the project's code changes. The first whole run on a machine creates it.
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { join } from "node:path";
import { argumentFile, JAVA_HOME } from "./modules.mjs";
import { CACHE } from "./paths.mjs";
import { runLogged } from "./processes.mjs";

const FOLDER = join(CACHE, "classes");
/** With fewer classes, an archive saves too little for its size. */
const MIN_CLASSES = 6_000;

export class ClassArchive {
  /**
   * @param {string} name
   * @param {string[]} libraries They must be the start of the class path.
   * @param {string} scratch
   */
  constructor(name, libraries, scratch) {
    // The JVM rejects an archive if a jar's time has changed.
    const stamps = [join(JAVA_HOME, "release"), ...libraries].map((file) => file + fs.statSync(file).mtimeMs);
    this.prefix = `${name}.`;
    this.file = join(FOLDER, `${name}.${createHash("sha256").update(stamps.join()).digest("hex").slice(0, 16)}.jsa`);
    this.libraries = libraries;
    this.scratch = scratch;
  }

  /** Uses the archive, or else lists the classes for it. */
  jvmOption() {
    if (fs.existsSync(this.file)) return `-XX:SharedArchiveFile=${this.file}`;
    return `-XX:DumpLoadedClassList=${join(this.scratch, "%p.classes")}`;
  }

  /** Archives the longest list, if there is one, and replaces the module's older archives. */
  async create() {
    const lists = fs.readdirSync(this.scratch).filter((name) => name.endsWith(".classes"));
    const texts = lists.map((name) => fs.readFileSync(join(this.scratch, name), "utf8"));
    const [longest = ""] = texts.sort((a, b) => b.length - a.length);
    const lines = longest.split("\n").filter((line) => !/network\/assay|TestWorker|CpuTime| source: /.test(line));
    if (lines.filter((line) => !line.startsWith("@")).length < MIN_CLASSES) return;
    const [list, draft] = [join(this.scratch, "archive.txt"), `${this.file}.${process.pid}`];
    fs.writeFileSync(list, lines.join("\n"));
    const options = ["-Xshare:dump", "-Xmx1g", "--enable-native-access=ALL-UNNAMED", "-cp", this.libraries.join(":")];
    const args = argumentFile(`${list}.args`, [...options, `-XX:SharedClassListFile=${list}`]);
    try {
      fs.mkdirSync(FOLDER, { recursive: true });
      for (const old of fs.readdirSync(FOLDER)) if (old.startsWith(this.prefix)) fs.rmSync(join(FOLDER, old));
      const command = [join(JAVA_HOME, "bin", "java"), `@${args}`, `-XX:SharedArchiveFile=${draft}`];
      if (await runLogged(command, { log: join(this.scratch, "archive.log") })) fs.renameSync(draft, this.file);
    } catch {
      // With a read-only cache the JVMs only start more slowly.
    }
  }
}
