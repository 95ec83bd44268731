// Writes an OCI image without a container engine or a base image. Its system layer is BusyBox and the shared libraries
// that the package needs, taken from this machine. Format: the OCI Image Format Specification, "Image Layout".
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { basename, dirname, join } from "node:path";
import { CACHE, filesUnder } from "../runner/paths.mjs";
import { copy, exec, say, TIMESTAMP, tarOptions, VERSION, which } from "./support.mjs";

export const IMAGE = `localhost/assay:${VERSION}`;
const UID = 10001;
const HOME = "/var/lib/assay";
const MEDIA = "application/vnd.oci.image";
const PLATFORM = { os: "linux", architecture: process.arch === "x64" ? "amd64" : process.arch };
/** What ldd cannot see: the needs of native code inside jars, and glibc's name lookup. */
const LOADED_LATER = /^lib(stdc\+\+|gcc_s|m|dl|rt|pthread|util|z|crypt|resolv|nss_files|nss_dns)\.so\.\d+$/;

const LLAMA = [process.env.ASSAY_LLAMA_HOME || join(CACHE, "llama.cpp")].filter(fs.existsSync).map((it) => fs.realpathSync(it));
/** conda-forge's build reports no version, so without this the roles would try to install another. */
const LLAMA_ENV = LLAMA.length > 0 ? ["ASSAY_LLAMA_HOME=/opt/llama.cpp"] : [];
/** Parts of a conda environment that llama.cpp does not load. */
const LLAMA_UNUSED = ["./include", "./share", "./conda-meta", "*.a", "libmkl_gf*", "libmkl_tbb*", "libmkl_*ilp64*", "libmkl_vml*"];

/**
 * The machine's shared libraries that the package and BusyBox load.
 *
 * @param {string} folder
 * @param {string} busybox
 */
function systemLibraries(folder, busybox) {
  const programs = ["runtime/bin/java", "runtime/lib/server/libjvm.so", "postgres/bin/postgres", "postgres/bin/initdb"];
  const files = [...programs, ...filesUnder(folder).filter((file) => /^libexec\/\w+$/.test(file))];
  const servers = LLAMA.flatMap((home) => [join(home, "bin/llama-server"), join(home, "llama-server")]);
  const { stdout } = spawnSync("ldd", [busybox, ...servers, ...files.map((file) => join(folder, file))], { encoding: "utf8" });
  const linked = [...stdout.matchAll(/^\t(?:\S+ => )?(\/.+) \(0x/gm)].map(([, path]) => path);
  const libc = linked.find((path) => basename(path) === "libc.so.6");
  if (libc === undefined) throw new Error("The image needs a machine with glibc and ldd. Pass --no-image to skip it.");
  const later = fs.readdirSync(dirname(libc)).filter((name) => LOADED_LATER.test(name));
  const own = linked.filter((path) => ![folder, ...LLAMA].some((home) => path.startsWith(home)));
  return new Set([...own, ...later.map((name) => join(dirname(libc), name))]);
}

/**
 * @param {string} root
 * @param {string} folder
 */
function writeSystem(root, folder) {
  const busybox = which("busybox") ?? "";
  for (const library of systemLibraries(folder, busybox)) copy(library, join(root, library));
  // Without this locale, Java cannot open files whose names are not ASCII.
  const locale = ["C.utf8", "C.UTF-8"].map((name) => `/usr/lib/locale/${name}`).find(fs.existsSync);
  if (locale) copy(locale, join(root, locale));
  copy(busybox, join(root, "bin", "busybox"));
  const applets = exec(busybox, ["--list"]).split("\n");
  for (const name of applets.filter((it) => it && it !== "busybox")) fs.symlinkSync("busybox", join(root, "bin", name));
  for (const path of ["etc", "tmp", "opt", "var/lib"]) fs.mkdirSync(join(root, path), { recursive: true });
  fs.chmodSync(join(root, "tmp"), 0o1777);
  fs.writeFileSync(join(root, "etc", "passwd"), `root:x:0:0::/:/bin/sh\nassay:x:${UID}:${UID}::${HOME}:/bin/sh\n`);
  fs.writeFileSync(join(root, "etc", "group"), `root:x:0:\nassay:x:${UID}:\n`);
  fs.writeFileSync(join(root, "etc", "nsswitch.conf"), "hosts: files dns\n");
}

/**
 * Adds a blob to the layout and returns its descriptor.
 *
 * @param {string} layout
 * @param {string} mediaType
 * @param {(file: string) => void} write
 */
function addBlob(layout, mediaType, write) {
  const file = join(layout, "blob");
  write(file);
  const bytes = fs.readFileSync(file);
  const hash = createHash("sha256").update(bytes).digest("hex");
  fs.renameSync(file, join(layout, "blobs", "sha256", hash));
  return { mediaType, digest: `sha256:${hash}`, size: bytes.length };
}

/**
 * The layers are not compressed, so their digests are also their diff IDs. A registry client compresses them.
 *
 * @param {string} layout
 * @param {string} folder
 */
function addLayers(layout, folder) {
  const system = join(layout, "system");
  writeSystem(system, folder);
  fs.mkdirSync(join(layout, "home", HOME), { recursive: true });
  if (LLAMA.length === 0) say("llama.cpp is not installed, so the image cannot relay, serve or audit chats.");
  const llama = [...tarOptions(0), "--transform=s,^\\.,opt/llama.cpp,S", ...LLAMA_UNUSED.map((it) => `--exclude=${it}`)];
  const contents = [
    [...tarOptions(0), `--mtime=${TIMESTAMP.toISOString()}`, "-C", system, "."],
    [...tarOptions(UID), `--mtime=${TIMESTAMP.toISOString()}`, "-C", join(layout, "home"), HOME.slice(1)],
    ...LLAMA.map((home) => [...llama, "-C", home, "."]),
    [...tarOptions(0), "--transform=s,^\\.,opt/assay,S", "-C", folder, "."],
  ];
  return contents.map((args) => addBlob(layout, `${MEDIA}.layer.v1.tar`, (file) => exec("tar", ["-cf", file, ...args])));
}

/** @param {{digest: string}[]} layers */
function configuration(layers) {
  return {
    ...PLATFORM,
    created: TIMESTAMP.toISOString(),
    config: {
      User: `${UID}:${UID}`,
      Entrypoint: ["/opt/assay/bin/assay"],
      Cmd: ["--help"],
      WorkingDir: HOME,
      Env: ["PATH=/opt/assay/bin:/bin:/opt/llama.cpp/bin:/opt/llama.cpp", `HOME=${HOME}`, "LANG=C.UTF-8", ...LLAMA_ENV],
      Labels: { "org.opencontainers.image.title": "Assay", "org.opencontainers.image.version": VERSION },
    },
    rootfs: { type: "layers", diff_ids: layers.map(({ digest }) => digest) },
  };
}

/**
 * @param {string} folder the package
 * @param {string} file
 */
export function writeImage(folder, file) {
  const layout = `${file}.layout`;
  fs.rmSync(layout, { recursive: true, force: true });
  fs.mkdirSync(join(layout, "blobs", "sha256"), { recursive: true });
  const json = (/** @type {unknown} */ value) => (/** @type {string} */ to) => fs.writeFileSync(to, JSON.stringify(value));
  const layers = addLayers(layout, folder);
  const config = addBlob(layout, `${MEDIA}.config.v1+json`, json(configuration(layers)));
  const mediaType = `${MEDIA}.manifest.v1+json`;
  const manifest = addBlob(layout, mediaType, json({ schemaVersion: 2, mediaType, config, layers }));
  const annotations = { "io.containerd.image.name": IMAGE, "org.opencontainers.image.ref.name": IMAGE };
  const pathOf = (/** @type {{digest: string}} */ blob) => `blobs/${blob.digest.replace(":", "/")}`;
  const index = {
    "oci-layout": { imageLayoutVersion: "1.0.0" },
    "index.json": { schemaVersion: 2, manifests: [{ ...manifest, platform: PLATFORM, annotations }] },
    // `docker load` reads this one.
    "manifest.json": [{ Config: pathOf(config), RepoTags: [IMAGE], Layers: layers.map(pathOf) }],
  };
  for (const [name, content] of Object.entries(index)) json(content)(join(layout, name));
  exec("tar", [...tarOptions(0), "-cf", file, "-C", layout, ...Object.keys(index), "blobs"]);
  fs.rmSync(layout, { recursive: true });
}
