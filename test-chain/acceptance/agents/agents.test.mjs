// Runs one coding agent against the proxy, in an empty home folder and without a network:
// `node agents.test.mjs NAME FOLDER`. Prints what happened, as JSON.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { dirname, join } from "node:path";

const { OPENAI_BASE_URL: baseUrl, CHAT_MODEL: model } = process.env;
const [name, home] = process.argv.slice(2);
const modules = join(import.meta.dirname, "node_modules");
const file = join(home, "work/note.txt");
const instructions = "Answer in one short sentence.";

function write(path, content) {
  mkdirSync(dirname(join(home, path)), { recursive: true });
  writeFileSync(join(home, path), typeof content === "string" ? content : JSON.stringify(content));
  return join(home, path);
}

function codex() {
  const features = "plugins apps remote_plugin api_key_model_discovery daemon_auto_start daemon_updates goals";
  const off = "check_for_update_on_startup analytics.enabled feedback.enabled agents.enabled skills.bundled.enabled";
  const settings = [
    `model = "${model}"`,
    'model_provider = "assay"',
    `model_providers.assay = { name = "Assay", base_url = "${baseUrl}" }`,
    "model_context_window = 8192",
    `model_instructions_file = "${write("instructions.md", instructions)}"`,
    'otel.metrics_exporter = "none"',
    ...[...off.split(" "), ...features.split(" ").map((each) => `features.${each}`)].map((key) => `${key} = false`),
  ];
  write(".codex/config.toml", settings.join("\n"));
  return {
    command: [".bin/codex", "exec", "--skip-git-repo-check", "-s", "workspace-write"],
    tool: ["exec_command", { cmd: "printf new > note.txt" }],
  };
}

function opencode() {
  const models = { [model]: { limit: { context: 8192, output: 128 } } };
  write("work/opencode.json", {
    model: `assay/${model}`,
    provider: { assay: { npm: "@ai-sdk/openai-compatible", options: { baseURL: baseUrl }, models } },
    agent: { build: { prompt: instructions }, title: { disable: true } },
    permission: { "*": "deny", read: "allow", edit: "allow" },
    compaction: { auto: false },
  });
  return {
    command: [`opencode-${process.platform}-${process.arch}/bin/opencode`, "run", "--pure"],
    tool: ["edit", { filePath: file, oldString: "old", newString: "new" }],
  };
}

function pi(api) {
  const models = [{ id: model, contextWindow: 8192, maxTokens: 128 }];
  write(".pi/agent/models.json", { providers: { assay: { baseUrl, api, apiKey: "unused", models } } });
  write(".pi/agent/settings.json", { compaction: { enabled: false } });
  return {
    command: [".bin/pi", "--provider", "assay", "--model", model, "--tools", "read,write", "-p"],
    tool: ["write", { path: file, content: "new" }],
  };
}

// Any request to another host ends here.
const sink = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
await once(sink, "listening");
const sinkUrl = `http://127.0.0.1:${sink.address().port}`;
const env = {
  HOME: home,
  PATH: `${dirname(process.execPath)}:/usr/bin:/bin`,
  HTTP_PROXY: sinkUrl,
  HTTPS_PROXY: sinkUrl,
  NO_PROXY: "127.0.0.1",
  PI_OFFLINE: "1",
  npm_config_offline: "true",
};
for (const part of ["AUTOUPDATE", "MODELS_FETCH", "DEFAULT_PLUGINS", "LSP_DOWNLOAD"]) {
  env[`OPENCODE_DISABLE_${part}`] = "1";
}

const { command, tool } = { codex, opencode }[name]?.() ?? pi(name.replace("pi-", ""));

async function ask(prompt) {
  const options = { cwd: dirname(file), env, stdio: ["ignore", "pipe", "pipe"], timeout: 420_000 };
  const child = spawn(join(modules, command[0]), [...command.slice(1), prompt], options);
  const [[code], out, err] = await Promise.all([once(child, "close"), child.stdout.toArray(), child.stderr.toArray()]);
  return { code, out: out.join("").trim(), err: err.join("").slice(-600) };
}

write("work/note.txt", "old");
const call = `I will edit it.\n<tool_call>{"name": "${tool[0]}", "arguments": ${JSON.stringify(tool[1])}}</tool_call>`;
const edit = await ask(`SCRIPTED ${Buffer.from(call).toString("hex")}`);
const edited = readFileSync(file, "utf8");
const turn = await ask("What is the capital of France? Answer in one word.");
const overflow = await ask("1 ".repeat(4500));
sink.close();
process.stdout.write(JSON.stringify({ edit, edited, turn, overflow }));
