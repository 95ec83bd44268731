// Renders a model's Markdown. A provider controls this text, and the page holds a key that can spend money.
import MarkdownIt from "markdown-it";

// Raw HTML is escaped. An image becomes a link, because loading it could send the conversation to its host.
const markdown = new MarkdownIt({ html: false, breaks: true }).disable("image");
markdown.validateLink = (url) => /^(https?:\/\/|mailto:)/i.test(url);

// The content security policy forbids the inline styles that align a table's columns.
markdown.core.ruler.push("alignment", ({ tokens }) => {
  for (const token of tokens) {
    const style = token.attrGet("style");
    if (style) token.attrs = [["data-align", String(style).replace("text-align:", "")]];
  }
});

export function renderMarkdown(target: HTMLElement, text: string): void {
  target.innerHTML = markdown.render(text).trimEnd();
  for (const link of target.querySelectorAll("a")) {
    link.target = "_blank";
    link.rel = "noopener noreferrer nofollow";
    link.title = link.href;
  }
  for (const scrolling of target.querySelectorAll<HTMLElement>("pre, table")) scrolling.tabIndex = 0;
}
