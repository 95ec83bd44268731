import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { closeSync, existsSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { compile } from "./compiler.mjs";
import { mavenInputHash } from "./maven-inputs.mjs";
import { JAVA_HOME, modulePaths } from "./modules.mjs";
import { filesUnder, ROOT } from "./paths.mjs";
import { sourceFolders } from "./source-sets.mjs";

function scratch(context) {
  const root = mkdtempSync(join(tmpdir(), "assay-runner-"));
  context.after(() => rmSync(root, { recursive: true }));
  const write = (path, text) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  };
  return { root, write };
}

/** Two modules, `lib` and `app`, whose classes are all in the package p. */
function project(context, classes) {
  const { root, write } = scratch(context);
  const sourceOf = (name) => `${name.replace("/", "/src/p/")}.java`;
  const edit = (name, text) => write(sourceOf(name), `package p; ${text}`);
  for (const [name, text] of Object.entries(classes)) edit(name, text);
  const outputs = ["lib", "app"].map((module) => join(root, module, "classes"));
  const build = (options = []) => {
    const sets = outputs.map((output, index) => {
      const folder = join(output, "..", "src");
      const sources = filesUnder(folder).map((file) => join(folder, file));
      return { output, options, classpath: outputs.slice(0, index), sources };
    });
    const log = openSync(join(root, "log"), "w");
    const ok = compile(sets, ["ignore", log, log]);
    closeSync(log);
    const rounds = readFileSync(join(root, "log"), "utf8").matchAll(/Compiling (\d+) .*\/(\w+)\/classes/g);
    return ok ? [...rounds].map(([, count, module]) => `${module} ${count}`).join(", ") : "failed";
  };
  const run = () => execFileSync(join(JAVA_HOME, "bin", "java"), ["-cp", outputs.join(":"), "p.Main"]).toString();
  return { root, edit, build, run, remove: (name) => rmSync(join(root, sourceOf(name))) };
}

const printing = (expression) => `class Main { void main() { System.out.print(${expression}); } }`;

test("an edit inside a method compiles one file, and no edit compiles none", (context) => {
  const { edit, build, run } = project(context, {
    "lib/A": "class A { static int f() { return 1; } }",
    "lib/B": "class B { A a; }",
    "app/Main": printing("A.f()"),
  });
  assert.equal(build(), "lib 2, app 1");
  assert.equal(build(), "");
  edit("lib/A", "class A { static int f() { Runnable r = () -> new Object() {}.toString(); return 2; } }");
  assert.equal(build(), "lib 1");
  assert.equal(run(), "2");
  assert.equal(build(["-g"]), "lib 2, app 1");
});

test("a constant reaches the files that inline it, through other constants and modules", (context) => {
  const { edit, build, run } = project(context, {
    "lib/A": "class A { static final int X = 1; }",
    "lib/B": "class B { static final int Y = A.X + 1; }",
    "lib/Unrelated": "class Unrelated {}",
    "app/Main": printing("switch (6) { case B.Y -> true; default -> false; }"),
  });
  build();
  assert.equal(run(), "false");
  edit("lib/A", "class A { static final int X = 5; }");
  assert.equal(build(), "lib 1, lib 1, app 1");
  assert.equal(run(), "true");
});

test("a new overload reaches a caller that never names its class", (context) => {
  const { edit, build, run } = project(context, {
    "lib/Base": "class Base { int f(Object o) { return 1; } }",
    "lib/Child": "class Child extends Base {}",
    "lib/Factory": "class Factory { static java.util.List<Child> all() { return java.util.List.of(new Child()); } }",
    "app/Main": printing('Factory.all().get(0).f("")'),
  });
  build();
  edit("lib/Base", "class Base { int f(Object o) { return 1; } int f(String s) { return 2; } }");
  build();
  assert.equal(run(), "2");
});

test("a deleted file or nested class leaves no class behind, and its users fail until they are fixed", (context) => {
  const { root, edit, build, run, remove } = project(context, {
    "lib/A": "class A { static int f() { return 1; } }",
    "lib/B": "class B { class Inner {} }",
    "app/Main": printing("A.f()"),
  });
  build();
  remove("lib/A");
  edit("lib/B", "class B {}");
  assert.deepEqual([build(), build()], ["failed", "failed"]);
  assert.deepEqual(filesUnder(join(root, "lib", "classes")), ["p/B.class"]);
  edit("app/Main", printing("3"));
  assert.equal(build(), "app 1");
  rmSync(join(root, "app", "classes", "p", "Main.class"));
  assert.equal(build(), "app 1");
  assert.equal(run(), "3");
});

test("Maven runs again after a change of a POM, a resource or a generator, but not of a Java source", (context) => {
  const { root, write } = scratch(context);
  write("pom.xml", "<module>a</module>");
  const changesHash = (path) => {
    const before = mavenInputHash(root);
    write(path, `<module>a</module> ${path}`);
    return mavenInputHash(root) !== before;
  };
  const resources = ["x.sql", "x.md", "X.java", "target/x", ".hidden"].map((name) => `a/b/src/test/resources/${name}`);
  const inputs = ["pom.xml", "a/b/pom.xml", ".mvn/jvm.config", "a/b/src/codegen/java/G.java", "a/b/web/src/x.ts"];
  const others = ["a/b/src/main/java/X.java", "a/README.md", "a/b/target/x", "a/b/web/dist/x.js", "docs/x.json"];
  assert.deepEqual([...inputs, ...resources, ...others].filter(changesHash), [...inputs, ...resources]);
  const before = mavenInputHash(root);
  rmSync(join(root, resources[0]));
  assert.notEqual(mavenInputHash(root), before);
});

test("every folder of Java sources is in a source set, and every added folder exists", () => {
  const modules = modulePaths();
  const declared = modules.flatMap((path) => ["classes", "test-classes"].flatMap((set) => sourceFolders(path, set)));
  const files = modules.flatMap((path) => filesUnder(join(ROOT, path, "src")).map((it) => join(ROOT, path, "src", it)));
  const sources = files.filter((file) => file.endsWith(".java") && !file.includes("/src/codegen/"));
  assert.deepEqual(sources.filter((file) => !declared.some((folder) => file.startsWith(`${folder}/`))), []);
  const added = declared.filter((folder) => !/\/src\/(main|test)\/|\/target\//.test(folder));
  assert.deepEqual(added.filter((folder) => !existsSync(folder)), []);
});

test("the POMs give javac no option that source-sets.mjs does not know", () => {
  const poms = ["", "contracts", "oracle", "coordinator", "node-agent", "test-chain", ...modulePaths()];
  const settings = poms.flatMap((path) => {
    // The runner never activates the profile for Error Prone.
    const pom = readFileSync(join(ROOT, path, "pom.xml"), "utf8").replace(/<id>error-prone<\/id>.*?<\/profile>/s, "");
    const plugins = pom.match(/<artifactId>maven-compiler-plugin<.*?<\/plugin>/gs)?.join() ?? "";
    const options = plugins.match(/<arg>.*?<|<parameters>|<\w*[iI]ncludes>|<\w*[eE]xcludes>/g) ?? [];
    return [...options, ...(pom.match(/<maven\.compiler\.\w+>/g) ?? [])];
  });
  assert.deepEqual(settings, [`<arg>\${lint}<`, "<arg>-Werror<", "<maven.compiler.release>"]);
});
