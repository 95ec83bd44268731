// Visits a private service of `assay serve`: `node story/service.mjs gradio|nginx CHROMIUM ADDRESS TOKEN`.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { chromium } from "playwright-core";

const [app, executablePath, address, token] = process.argv.slice(2);
const TIMEOUT_MS = 120_000;

async function gradio(page) {
  for (const name of ["Ada", "Bo", "Cy", "Di", "Ed"]) {
    await page.getByLabel("name").fill(name);
    await page.getByRole("button", { name: "Submit" }).click();
    await page.waitForFunction(
      (greeting) => [...document.querySelectorAll("textarea")].some((field) => field.value === greeting),
      `Hello ${name}`,
    );
  }
}

async function nginx(page) {
  await page.goto(`${address}/files/d`);
  assert.equal(page.url(), `${address}/files/d/`);
  await page.getByRole("link", { name: "f", exact: true }).waitFor();

  // A real server, because Playwright answers preflights itself while it intercepts requests.
  const otherSite = createServer((_, response) => response.end("chat")).listen(0, "127.0.0.1");
  await once(otherSite.unref(), "listening");
  await page.goto(`http://localhost:${otherSite.address().port}/`);
  const call = (bearer) =>
    page.evaluate(
      async ([url, value]) => (await fetch(url, { headers: { Authorization: `Bearer ${value}` } })).status,
      [`${address}/echo`, bearer],
    );
  assert.deepEqual([await call(token), await call("wrong")], [200, 401]);
}

// Every name leads to loopback.
const args = [
  "--host-resolver-rules=MAP * 127.0.0.1",
  "--no-proxy-server",
  "--disable-dev-shm-usage",
  "--disable-quic",
  "--disable-background-networking",
];
const browser = await chromium.launch({ executablePath, args, timeout: TIMEOUT_MS });
try {
  const context = await browser.newContext({ ignoreHTTPSErrors: true });
  context.setDefaultTimeout(TIMEOUT_MS);
  const page = await context.newPage();
  await page.goto(`${address}/.assay/login?token=${token}`, { waitUntil: "domcontentloaded" });
  await (app === "gradio" ? gradio(page) : nginx(page));
} finally {
  await browser.close();
}
