// The account page's tables.
import { make, one } from "../dom";

/**
 * Fills a section's table, or shows its note for an empty one. An empty section without a note is hidden.
 * On a phone, each cell shows its column's name.
 */
export function showRows(section: string, rows: (Node | string)[][]): void {
  const columns = [...one(section).querySelectorAll("thead th")];
  const cell = (content: Node | string, index: number): HTMLElement => {
    const column = columns[index];
    if (index === 0 || !column) return make("th", { scope: "row" }, content);
    return make("td", column.querySelector(".unseen") ? {} : { class: column.className, "data-label": column.textContent ?? "" }, content);
  };
  const body = make("tbody", {}, ...rows.map((row) => make("tr", {}, ...row.map(cell))));
  // Replacing an unchanged table would take the keyboard's focus away.
  if (!body.isEqualNode(one(`${section} tbody`))) one(`${section} tbody`).replaceWith(body);
  one(`${section} .table-wrap`).hidden = rows.length === 0;
  const note = one(section).querySelector<HTMLElement>(".empty");
  if (note) note.hidden = rows.length > 0;
  else one(section).hidden = rows.length === 0;
}
