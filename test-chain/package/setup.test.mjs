// Runs ./assay on a simulated fresh machine: a private PATH with basic utilities and stand-in package managers.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { ROOT } from "../runner/paths.mjs";
import { copy, VERSION, which } from "./support.mjs";

const UTILITIES = "cat chmod cp date env find grep head ln mkdir mv readlink rm sed sh sleep tail".split(" ");
const SCRIPTS = ["assay", "pom.xml", ...["commands", "setup", "build"].map((name) => `test-chain/package/${name}.sh`)];
const JDK = {
  "bin/java": 'echo "java runs with postgres at $(command -v postgres)"',
  "bin/javac": "",
  "bin/jar": "",
  release: 'JAVA_VERSION="25.0.1"',
};
/** Downloading PostgreSQL creates its files, and building writes the class path. */
const MAVEN = `case "$*" in
  *--version*) echo "Apache Maven 3.9.9" ;;
  *zonky*) mkdir bin && cp "$MACHINE/stock/postgres/bin/postgres" bin ;;
  *) for module in test-chain/devnet coordinator/client; do
    mkdir -p $module/target && : >$module/target/runtime.classpath; done ;;
esac`;
const node = (version) => `case $1 in --version) echo v${version}.0.0 ;; *) echo "node runs \${1##*/}" ;; esac`;
/** Installs the stocked tool that the command line names, into $bin and $jvm. */
const INSTALL = `case "$*" in
  *jdk*) mkdir -p "$jvm" && cp -R "$MACHINE/stock/jdk/." "$jvm" ;;
  *) mkdir -p "$bin"; for tool in maven node postgres; do
    case "$*" in *$tool*) cp -R "$MACHINE/stock/$tool/bin/." "$bin" ;; esac; done ;;
esac`;
const SYSTEM = `bin=$MACHINE/bin jvm=$MACHINE/usr/lib/jvm/25; ${INSTALL}`;
const MANAGERS = {
  "apt-get": SYSTEM,
  dnf: SYSTEM,
  brew: `[ "$1" != --prefix ] || { echo "$MACHINE/brew"; exit; }
    bin=$MACHINE/bin jvm=$MACHINE/brew/opt/openjdk@25/libexec; ${INSTALL}`,
  micromamba: `bin=$4/bin jvm=$4/lib/jvm; shift 4; ${INSTALL}`,
};

function script(file, body) {
  fs.mkdirSync(dirname(file), { recursive: true });
  // The file may be a link to one of this machine's own utilities.
  fs.rmSync(file, { force: true });
  fs.writeFileSync(file, `#!/bin/sh\n${body}\n`, { mode: 0o755 });
}

function machine(t, { managers = [], uid = 1000, sudo = false, oldDebian = false }) {
  const root = fs.mkdtempSync(join(tmpdir(), "assay-machine-"));
  t.after(() => fs.rmSync(root, { recursive: true }));
  const program = (name, body) => script(join(root, "bin", name), body);
  const checkout = join(root, "my checkout");
  for (const file of SCRIPTS) copy(join(ROOT, file), join(checkout, file));
  script(join(checkout, "oracle/inference/install-llama.sh"), "echo installs llama.cpp");
  script(join(checkout, "test-chain/runner/install-packages.sh"), "echo installs optional packages");
  for (const [file, body] of Object.entries(JDK)) script(join(root, "stock/jdk", file), body);
  const stock = { "maven/bin/mvn": MAVEN, "node/bin/node": node(22), "node/bin/npm": "", "postgres/bin/postgres": "" };
  for (const [file, body] of Object.entries(stock)) script(join(root, "stock", file), body);
  const given = { id: `echo ${uid}`, uname: "echo Linux", tar: "", xz: "", python3: "" };
  for (const [name, body] of Object.entries(given)) program(name, body);
  for (const name of UTILITIES) fs.symlinkSync(which(name), join(root, "bin", name));
  for (const name of managers) {
    program(name, `[ "$1" = --prefix ] || echo "${name} $*" >>"$MACHINE/calls"\n${MANAGERS[name]}`);
  }
  const versions = oldDebian ? "openjdk*) v='(none)' ;; nodejs) v=18.19.0 ;;" : "nodejs) v=20.19.2 ;;";
  if (managers.includes("apt-get")) program("apt-cache", `case $2 in ${versions} *) v=3.9.9-1 ;; esac; echo "  Candidate: $v"`);
  if (sudo) program("sudo", '[ "$1" = -n ] || exec "$@"');
  fs.writeFileSync(join(root, "calls"), "");
  const env = { PATH: join(root, "bin"), HOME: join(root, "home"), MACHINE: root, ASSAY_SYSTEM_ROOT: root };
  return {
    program,
    file: (path, body) => script(join(root, path), body),
    calls: () => fs.readFileSync(join(root, "calls"), "utf8"),
    assay(args, more = {}) {
      const done = spawnSync(join(checkout, "assay"), args, { env: { ...env, ...more }, encoding: "utf8" });
      return { status: done.status, output: done.stderr + done.stdout };
    },
  };
}

const FRESH = [
  [{ managers: ["apt-get"], uid: 0 }, /apt-get install -y --no-install-recommends openjdk-25-jdk-headless/],
  [{ managers: ["apt-get"], sudo: true }, /apt-get install -y --no-install-recommends nodejs npm/],
  [{ managers: ["dnf"], uid: 0 }, /dnf install -y java-25-openjdk-devel/],
  [{ managers: ["brew"] }, /brew install openjdk@25/],
  [{ managers: ["micromamba"] }, /--override-channels --channel conda-forge openjdk=25/],
];

for (const [kind, call] of FRESH) {
  test(`the demo sets up a fresh machine once, with ${JSON.stringify(kind)}`, (t) => {
    const fresh = machine(t, kind);
    const first = fresh.assay(["demo"]);
    assert.match(first.output, /JDK 25 is missing\. Installing it/);
    assert.match(first.output, /installs llama.cpp\njava runs with postgres at .*\/tools\/postgresql-[\d.]+\/bin\//);
    assert.match(fresh.calls(), call);
    assert.doesNotMatch(fresh.calls(), /postgres/);
    assert.doesNotMatch(fresh.assay(["demo"]).output, /(JDK|Maven|Node.js) .* is missing|Downloading|building/);
  });

  test(`the tests set up a fresh machine, with ${JSON.stringify(kind)}`, (t) => {
    const fresh = machine(t, kind);
    assert.match(fresh.assay(["test"]).output, /node runs main.mjs/);
    assert.match(fresh.calls(), /postgresql/);
  });
}

test("a named unit test installs neither PostgreSQL nor llama.cpp", (t) => {
  const fresh = machine(t, { managers: ["brew"] });
  fresh.file("stock/node/bin/node", `if [ "$2" = --check ]; then echo unit; else ${node(22)}; fi`);
  const { output } = fresh.assay(["test", "ChainsTest"]);
  assert.match(output, /node runs main.mjs/);
  assert.doesNotMatch(output + fresh.calls(), /postgres|llama/i);
});

test("the core tests install what the demo does, and no optional package", (t) => {
  const fresh = machine(t, { managers: ["brew"] });
  const { output } = fresh.assay(["test", "--core"]);
  assert.match(output, /portable PostgreSQL.*installs llama.cpp.*node runs main.mjs/s);
  assert.doesNotMatch(output, /optional packages/);
  assert.doesNotMatch(fresh.calls(), /postgres|python/);
  assert.match(fresh.assay(["test", "--rest"]).output, /optional packages/);
});

test("one build serves every command", (t) => {
  const fresh = machine(t, { managers: ["brew"] });
  assert.match(fresh.assay(["devnet", "up"]).output, /building/);
  assert.match(fresh.assay(["proxy"]).output, /^java runs/);
});

test("the model is prepared while Maven still runs", (t) => {
  const fresh = machine(t, { managers: ["brew"] });
  fresh.file("stock/jdk/bin/java", 'case "$*" in *PrepareModel*) : >"$MACHINE/model" ;; esac');
  const waitForModel = `case "$*" in *package)
    mkdir -p oracle/models/target && echo jars >oracle/models/target/runtime.classpath
    tries=0; until [ -f "$MACHINE/model" ]; do [ $((tries += 1)) -lt 600 ] || exit 1; sleep 0.1; done ;; esac`;
  fresh.file("stock/maven/bin/mvn", `${waitForModel}\n${MAVEN}`);
  assert.match(fresh.assay(["demo"]).output, /built in/);
});

test("the version needs no tools, and the programs and the chart state the same", (t) => {
  assert.deepEqual(machine(t, {}).assay(["--version"]), { status: 0, output: `assay ${VERSION}\n` });
  const constant = "contracts/service/src/main/java/network/assay/contracts/service/AssayVersion.java";
  for (const file of [constant, "docs/helm/assay/Chart.yaml"]) {
    assert.ok(fs.readFileSync(join(ROOT, file), "utf8").includes(VERSION), file);
  }
});

test("conda-forge supplies what is too old in the distribution", (t) => {
  const debian = machine(t, { managers: ["apt-get", "micromamba"], uid: 0, oldDebian: true });
  debian.program("node", node(18));
  debian.program("npm", "");
  assert.equal(debian.assay(["demo"]).status, 0);
  assert.match(debian.calls(), /micromamba .* openjdk=25\napt-get install .* maven\nmicromamba .* nodejs>=20\n/);
  assert.doesNotMatch(debian.calls(), /apt-get install .*(jdk|node)/);
});

/** A machine whose apt-get is locked for its first calls, and then runs `afterwards`. */
function lockedMachine(t, lockedCalls, afterwards) {
  const busy = machine(t, { managers: ["apt-get"], uid: 0 });
  busy.program("sleep", "");
  busy.program(
    "apt-get",
    `echo "$1" >>"$MACHINE/calls"
    if [ "$(grep -c "$1" "$MACHINE/calls")" -le ${lockedCalls} ]; then
      echo "E: Could not get lock /var/lib/dpkg/lock-frontend. It is held by process 7 (unattended-upgr)"; exit 100
    fi; ${afterwards}`,
  );
  return busy;
}

test("an installation waits for the package manager's lock", (t) => {
  const { status, output } = lockedMachine(t, 2, SYSTEM).assay(["test", "--quick"]);
  assert.equal(status, 0, output);
  assert.match(output, /Waiting up to 3600 s for another installation.*unattended-upgr/);
  assert.doesNotMatch(output, /failed/);
});

test("another error after a lock is not retried", (t) => {
  const broken = lockedMachine(t, 1, "exit 100");
  assert.equal(broken.assay(["test", "--quick"]).status, 3);
  assert.equal(broken.calls().match(/update/g).length, 2);
});

test("a JDK from conda-forge trusts the authorities that the administrator added", (t) => {
  const fresh = machine(t, { managers: ["micromamba"] });
  fresh.file("usr/local/share/ca-certificates/proxy.crt", "");
  fresh.file("stock/jdk/lib/security/cacerts", "");
  fresh.file("stock/jdk/bin/keytool", 'echo "keytool $*" >>"$MACHINE/calls"');
  assert.equal(fresh.assay(["demo"]).status, 0);
  assert.match(fresh.calls(), /keytool -importcert .* -cacerts .* -file .*\/proxy\.crt\n/);
});

test("a failed installation is not used, and the next run starts again", (t) => {
  const fresh = machine(t, { managers: ["micromamba"] });
  fresh.program("micromamba", `${MANAGERS.micromamba}; exit 1`);
  const failed = fresh.assay(["demo"]);
  assert.equal(failed.status, 3);
  assert.match(failed.output, /That failed\. The output is in .*install\.log/);
  fresh.program("micromamba", MANAGERS.micromamba);
  assert.match(fresh.assay(["demo"]).output, /JDK 25 is missing.*java runs/s);
});

const REMEDIES = [
  [{ managers: ["apt-get"] }, "sudo apt-get install -y openjdk-25-jdk-headless maven nodejs npm"],
  [{ managers: ["dnf"] }, "sudo dnf install -y java-25-openjdk-devel maven nodejs npm"],
  [{ managers: ["apt-get"], oldDebian: true }, "install.sh | bash"],
  [{}, "install.sh | bash"],
];

for (const [kind, remedy] of REMEDIES) {
  test(`without the right to install, one command is printed, with ${JSON.stringify(kind)}`, (t) => {
    const fresh = machine(t, kind);
    const { status, output } = fresh.assay(["demo"]);
    assert.equal(status, 3);
    assert.match(output, /Missing or too old: JDK 25, Maven 3.8.7, Node.js 20\./);
    assert.ok(output.includes(remedy), output);
    assert.equal(fresh.calls(), "");
  });
}

test("help, other commands and ASSAY_NO_INSTALL install nothing", (t) => {
  const fresh = machine(t, { managers: ["brew"] });
  assert.equal(fresh.assay(["--help"]).status, 0);
  assert.equal(fresh.assay(["demo", "--help"]).status, 3);
  assert.equal(fresh.assay(["verify", "receipt.json"]).status, 3);
  assert.match(fresh.assay(["test"], { ASSAY_NO_INSTALL: "1" }).output, /brew install openjdk@25 maven node\n/);
  assert.equal(fresh.calls(), "");
});

test("an older portable PostgreSQL is used until the current one may be downloaded", (t) => {
  const upgraded = machine(t, { managers: ["apt-get"], uid: 0 });
  upgraded.file("home/.cache/assay/tools/postgresql-17.10.0/bin/postgres", "");
  assert.equal(upgraded.assay(["test", "--quick"]).status, 0);
  assert.match(upgraded.assay(["demo"], { ASSAY_NO_INSTALL: "1" }).output, /postgres at .*postgresql-17\.10\.0/);
  assert.match(upgraded.assay(["demo"]).output, /postgres at .*postgresql-17\.(?!10\.)/);
});
