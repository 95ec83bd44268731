// Elements without inline markup: text is always text.
type Child = Node | string | null;

const COPIED_MS = 2000;

export function make<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  attributes: Record<string, string> = {},
  ...children: Child[]
): HTMLElementTagNameMap[K] {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children.filter((child) => child !== null));
  return element;
}

export function one<T extends Element = HTMLElement>(selector: string): T {
  const found = document.querySelector<T>(selector);
  if (!found) throw new Error(`this page lacks ${selector}`);
  return found;
}

/** Says something that a screen reader reads at once. */
export function say(where: Element, kind: "good" | "bad" | "wait" | "plain", title: string, text = "", ...more: Child[]): void {
  where.replaceChildren(make("div", { class: `note ${kind}` }, make("p", {}, make("b", {}, title), text ? ` ${text}` : ""), ...more));
}

export function download(name: string, type: string, content: BlobPart): HTMLAnchorElement {
  const href = URL.createObjectURL(new Blob([content], { type }));
  return make("a", { class: "button", href, download: name }, name);
}

export function copyButton(label: string, text: string): HTMLElement {
  const button = make("button", { class: "button", type: "button" }, label);
  button.addEventListener("click", async () => {
    try {
      await navigator.clipboard.writeText(text);
      button.textContent = "Copied";
    } catch {
      button.textContent = "The browser refused to copy";
    }
    setTimeout(() => button.replaceChildren(label), COPIED_MS);
  });
  return button;
}
