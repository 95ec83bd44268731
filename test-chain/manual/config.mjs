// VitePress's configuration. It makes the pages read as they do in a repository's file viewer.
import { readFileSync, statSync } from "node:fs";
import { join, posix } from "node:path";

/** @typedef {{docs: string, base: string, sourceUrl: string}} Options */
/** @typedef {{info: string, content: string, attrs: string[][] | null, children: Token[] | null}} Token */
/** @typedef {{tokens: Token[], env: {relativePath?: string}}} Page */
/** @typedef {(tokens: Token[], index: number, ...rest: unknown[]) => string} Rule */
/**
 * The part of markdown-it that is used here.
 *
 * @typedef {object} Markdown
 * @property {{ruler: {push: (name: string, rule: (page: Page) => void) => void}}} core
 * @property {{rules: Record<string, Rule>}} renderer
 * @property {{escapeHtml: (text: string) => string}} utils
 */

/** @param {string} path */
const indexed = (path) => path.replace(/(^|\/)README\.md/, "$1index.md");

/**
 * The sections of docs/README.md, each with the pages that it links to.
 *
 * @param {string} docs
 */
function sidebar(docs) {
  /** @param {string} page */
  const item = (page) => ({
    text: /^# (.*)/.exec(readFileSync(join(docs, page), "utf8"))?.[1],
    link: `/${indexed(page)}`,
  });
  const sections = readFileSync(join(docs, "README.md"), "utf8").split(/^## /m).slice(1);
  return sections.map((section) => ({
    text: section.split("\n")[0],
    collapsed: true,
    items: [...section.matchAll(/\]\(([^)#]+\.md)/g)].map((link) => item(link[1])),
  }));
}

/**
 * The attributes of a link on the site. It has none if its target is not published.
 *
 * @param {string} href
 * @param {string} page
 * @param {Options} options
 * @returns {Record<string, string>}
 */
function siteLink(href, page, { docs, base, sourceUrl }) {
  if (/^([a-z]+:|#)/.test(href)) return { href };
  const path = posix.join(posix.dirname(page), href);
  const file = path.split("#")[0];
  if (file.startsWith("..") || statSync(join(docs, file)).isDirectory()) {
    return sourceUrl ? { href: `${sourceUrl.replace(/\/$/, "")}/${posix.join("docs", path)}` } : {};
  }
  // VitePress takes a link without a target for a page.
  return file.endsWith(".md") ? { href: indexed(href) } : { href: base + path, target: "_self" };
}

/**
 * @param {Markdown} markdown
 * @param {Options} options
 */
function rewriteLinks(markdown, options) {
  markdown.core.ruler.push("links", ({ tokens, env }) => {
    for (const token of tokens.flatMap((block) => block.children ?? [])) {
      const href = token.attrs?.find(([name]) => name === "href")?.[1];
      if (href === undefined || env.relativePath === undefined) continue;
      token.attrs = Object.entries(siteLink(href, env.relativePath, options));
    }
  });
}

/**
 * Leaves each diagram's source for diagrams.mjs to draw.
 *
 * @param {Markdown} markdown
 */
function keepDiagrams(markdown) {
  const { rules } = markdown.renderer;
  const code = rules.fence;
  rules.fence = (tokens, index, ...rest) =>
    tokens[index].info === "mermaid"
      ? `<pre class="mermaid" v-pre>${markdown.utils.escapeHtml(tokens[index].content)}</pre>`
      : code(tokens, index, ...rest);
}

/**
 * The anchor that GitHub gives a heading, which the pages' links use.
 *
 * @param {string} heading
 */
function slugify(heading) {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_ -]/gu, "")
    .replaceAll(" ", "-");
}

/** @param {Options} options */
export function siteConfig(options) {
  return {
    title: "Assay",
    description: "Verified GPU compute, paid from a wallet",
    base: options.base,
    srcExclude: ["public/**"],
    rewrites: indexed,
    head: [["script", { type: "module", src: `${options.base}diagrams.js` }]],
    themeConfig: { sidebar: sidebar(options.docs), search: { provider: "local" }, outline: [2, 3] },
    markdown: {
      // The pages are plain Markdown, so angle brackets and braces in them are text.
      html: false,
      attrs: { disable: true },
      anchor: { slugify },
      /** @param {Markdown} markdown */
      config(markdown) {
        rewriteLinks(markdown, options);
        keepDiagrams(markdown);
      },
    },
  };
}
