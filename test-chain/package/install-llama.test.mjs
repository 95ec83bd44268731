// Runs the installer of llama.cpp against a release server on loopback, with stand-ins for GPUs and programs.
import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import * as fs from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { ROOT } from "../runner/paths.mjs";

const BUILDS = ["ubuntu-cuda-13.5-x64", "ubuntu-cuda-12.8-x64", "ubuntu-rocm-10.0-x64", "ubuntu-vulkan-x64"];
const GPUS = { cuda: ["nvidia-smi", "GPU 0: H100"], rocm: ["rocminfo", "Device Type: GPU"] };

function script(file, body) {
  fs.mkdirSync(dirname(file), { recursive: true });
  fs.writeFileSync(file, `#!/bin/sh\n${body}\n`, { mode: 0o755 });
}

function releaseFiles(folder, works) {
  const archive = (top, program, output) => {
    script(join(folder, top, program), `echo '${output}'`);
    return execFileSync("tar", ["-czf", "-", "-C", folder, top]);
  };
  const files = new Map([["nightly-tag.txt", Buffer.from("b1\n")]]);
  for (const build of [...BUILDS, "ubuntu-x64", "macos-arm64"]) {
    files.set(`cudart-llama-b1-bin-${build}.tar.gz`, archive("cudart", "libcudart.so", ""));
    const devices = works ? `${build} (8 MiB, 8 MiB free)` : build;
    files.set(`llama-b1-bin-${build}.tar.gz`, archive("llama-b1", "llama-server", devices));
  }
  return files;
}

async function install(t, machine) {
  const { system = "Linux x86_64", gpu = [], works = true, digest = (sum) => `sha256:${sum}` } = machine;
  const { glibc = "2.39", conda = true, onPath, runs = 1 } = machine;
  const downloads = [];
  const folder = fs.mkdtempSync(join(tmpdir(), "assay-llama-"));
  t.after(() => fs.rmSync(folder, { recursive: true }));
  const files = releaseFiles(folder, works);
  const server = createServer((request, response) => {
    downloads.push(request.url);
    const assets = [...files].map(([name, bytes]) => ({
      name,
      uploader: { id: 1 },
      digest: digest(createHash("sha256").update(bytes).digest("hex"), name),
      browser_download_url: `http://${request.headers.host}/${name}`,
    }));
    response.end(files.get(request.url.slice(1)) ?? JSON.stringify({ assets }));
  }).listen(0, "127.0.0.1");
  t.after(() => server.close());
  await once(server, "listening");

  const bin = join(folder, "bin");
  const [kernel, arch] = system.split(" ");
  script(join(bin, "uname"), `case $1 in -s) echo ${kernel} ;; -m) echo ${arch} ;; *) echo ${system} ;; esac`);
  for (const tool of ["nvidia-smi", "rocminfo", "vulkaninfo"]) {
    script(join(bin, tool), tool === gpu[0] ? `echo '${gpu[1]}'` : "exit 1");
  }
  script(join(folder, "conda/bin/llama-server"), "echo conda-forge");
  script(join(bin, "micromamba"), conda ? `cp -R '${folder}/conda' "$4"` : "exit 1");
  script(join(bin, "getconf"), `echo glibc ${glibc}`);
  if (onPath) script(join(bin, "llama-server"), `echo 'version: ${onPath} (abc)' >&2`);
  const env = {
    PATH: `${bin}:/usr/bin:/bin`,
    XDG_CACHE_HOME: folder,
    ASSAY_LLAMA_RELEASES: `http://127.0.0.1:${server.address().port}`,
  };
  let stderr;
  for (let run = 0; run < runs; run++) {
    ({ stderr } = await promisify(execFile)(join(ROOT, "oracle/inference/install-llama.sh"), ["official"], { env }));
  }
  const archives = downloads.filter((url) => url.endsWith(".tar.gz"));
  const installed = join(folder, "assay/llama.cpp/bin");
  if (!fs.existsSync(installed)) return { stderr, archives };
  const [build] = execFileSync(join(installed, "llama-server"), { encoding: "utf8" }).split(/\s/);
  return { build, stderr, archives, hasCudart: fs.existsSync(join(installed, "libcudart.so")) };
}

for (const [build, machine] of Object.entries({
  "ubuntu-x64": {},
  "ubuntu-cuda-12.8-x64": { gpu: GPUS.cuda },
  "ubuntu-rocm-10.0-x64": { gpu: GPUS.rocm },
  "ubuntu-vulkan-x64": { gpu: ["vulkaninfo", "deviceType = PHYSICAL_DEVICE_TYPE_DISCRETE_GPU"] },
  "macos-arm64": { system: "Darwin arm64" },
})) {
  test(`the machine gets ${build}`, async (t) => {
    const result = await install(t, machine);
    assert.equal(result.build, build, result.stderr);
    assert.equal(result.hasCudart, build.includes("cuda"));
    assert.doesNotMatch(result.stderr, /WARNING/);
  });
}

test("an archive with a wrong digest, or with none, is not installed", async (t) => {
  for (const stated of [`sha256:${"0".repeat(64)}`, null]) {
    const result = await install(t, { digest: (sum, name) => (name.endsWith(".txt") ? `sha256:${sum}` : stated) });
    assert.equal(result.build, "conda-forge");
    assert.match(result.stderr, /digest/);
  }
});

test("a fallback from the GPU to the CPU is reported", async (t) => {
  const result = await install(t, { gpu: GPUS.rocm, works: false });
  assert.equal(result.build, "conda-forge");
  assert.match(result.stderr, /WARNING: this llama.cpp cannot use the GPU \(rocm\)/);
});

test("an old glibc gets the Vulkan build, and never downloads the one for CUDA", async (t) => {
  const result = await install(t, { gpu: GPUS.cuda, glibc: "2.36" });
  assert.deepEqual(result.archives, ["/llama-b1-bin-ubuntu-vulkan-x64.tar.gz"]);
  assert.match(result.stderr, /needs glibc 2.38, but this machine has glibc 2.36/);
  assert.deepEqual((await install(t, { glibc: "2.31" })).archives, []);
});

test("a build that failed is not downloaded again", async (t) => {
  const result = await install(t, { gpu: GPUS.rocm, works: false, conda: false, runs: 2 });
  assert.equal(result.archives.length, 1);
  assert.match(result.stderr, /the official build failed within the last day/);
});

test("another version on the PATH does not replace the pinned one", async (t) => {
  assert.equal((await install(t, { onPath: "1.1.0" })).build, "ubuntu-x64");
  assert.deepEqual((await install(t, { onPath: "1.0.0" })).archives, []);
});
