// Draws the diagrams of the manual's site. Mermaid is large, so only a page that has a diagram loads it.

/** @typedef {{initialize: (config: object) => void, run: (options: object) => Promise<void>}} Mermaid */

/** @type {Promise<Mermaid> | undefined} */
let library;

/** @returns {Promise<Mermaid>} */
function loadMermaid() {
  return new Promise((resolve, reject) => {
    const script = document.createElement("script");
    script.src = new URL("mermaid.js", import.meta.url).href;
    script.onload = () => resolve(Reflect.get(window, "mermaid"));
    script.onerror = reject;
    document.head.append(script);
  });
}

async function drawNewDiagrams() {
  /** @type {NodeListOf<HTMLElement>} */
  const nodes = document.querySelectorAll("pre.mermaid:not(.claimed)");
  if (nodes.length === 0) return;
  for (const node of nodes) {
    node.classList.add("claimed");
    // A diagram keeps its light colours in the dark theme.
    node.style.cssText = "background: white; padding: 12px; border-radius: 8px; line-height: normal";
  }
  library ??= loadMermaid();
  const mermaid = await library;
  mermaid.initialize({ startOnLoad: false, theme: "neutral" });
  await mermaid.run({ nodes });
}

// The site replaces its content without loading a new document.
new MutationObserver(drawNewDiagrams).observe(document.body, { childList: true, subtree: true });
void drawNewDiagrams();
