// The receipts of a hosted key. They show when an application is used, so the wallet signs for them.
import { make, one } from "../dom";
import { request } from "../http";
import type { Hex } from "../protocol/bytes";
import { signText } from "../wallets";
import { type Action, brief, button, dollars, onChain, utc } from "./actions";
import { showRows } from "./table";

interface Receipt {
  id: Hex;
  timeS: number;
  model: string;
  cost: string;
  /** Empty for prepaid gas, and once the coordinator has deleted the receipt. */
  audit: string;
}

const AUDITS: Record<string, string> = {
  PENDING: "Not decided yet",
  NOT_SAMPLED: "Not sampled",
  PASSED: "Passed",
  FAILED: "Failed",
  INCONCLUSIVE: "Inconclusive",
  UNCLAIMED: "Unknown to the oracles",
};

function row({ id, timeS, model, cost, audit }: Receipt): (Node | string)[] {
  const link = audit ? make("a", { class: "mono", href: `/explorer/receipts/${id}` }, brief(id)) : brief(id);
  return [link, utc(timeS), model, dollars(cost), AUDITS[audit] ?? audit];
}

async function showPage(account: Hex, signed: object, earlier: Receipt[], where: HTMLElement): Promise<void> {
  const query = { ...signed, before: earlier.at(-1)?.id };
  const { receipts, hasMore } = await request<{ receipts: Receipt[]; hasMore: boolean }>(`/v1/keys/${account}/receipts`, query);
  const all = [...earlier, ...receipts];
  showRows("#key-receipts", all.map(row));
  one("#older-receipts").replaceChildren(hasMore ? button("Older receipts", where, () => showPage(account, signed, all, where)) : "");
}

export const showReceipts = (account: Hex, name: string): Action =>
  onChain(async (where, connection) => {
    const day = new Date().toISOString().slice(0, 10);
    const text = `Assay: show the receipts of the API key ${account} on ${day}`;
    const signature = await signText(connection.wallet, connection.account, text, "The receipts are not shown.");
    one("#key-detail").replaceChildren(one<HTMLTemplateElement>("#receipts-template").content.cloneNode(true));
    one("#key-receipts h3").textContent = `Receipts of ${name}`;
    await showPage(account, { day, signature }, [], where);
    where.replaceChildren();
  });
