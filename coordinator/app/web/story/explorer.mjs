// A visitor searches in a real browser: `node story/explorer.mjs URL CHROMIUM FOLDER NAME=QUERY…`. A query that starts
// with a slash is opened as a path. Prints each page's path by its name, as JSON. Screenshots go to FOLDER.
import { mkdirSync } from "node:fs";
import { chromium } from "playwright-core";
import { checkPage } from "./look.mjs";

const [url, executablePath, folder, ...searches] = process.argv.slice(2);
const SCREENS = { desktop: { width: 1280, height: 900 }, phone: { width: 390, height: 844 } };
mkdirSync(folder, { recursive: true });

const browser = await chromium.launch({ executablePath, args: ["--no-sandbox", "--disable-dev-shm-usage", "--disable-quic", "--disable-background-networking"] });
const page = await browser.newPage();
const paths = {};

async function search(query) {
  await page.goto(`${url}/explorer/audits`);
  await page.fill("#q", query);
  await page.press("#q", "Enter");
  await page.waitForURL((found) => found.pathname !== "/explorer/audits");
}

try {
  for (const [name, query] of searches.map((each) => each.split("="))) {
    await (query.startsWith("/") ? page.goto(url + query) : search(query));
    paths[name] = new URL(page.url()).pathname;
    for (const [screen, size] of Object.entries(SCREENS)) {
      await page.setViewportSize(size);
      await checkPage(page, folder, `${name}-${screen}`);
    }
  }
  console.log(JSON.stringify(paths));
} finally {
  await browser.close();
}
