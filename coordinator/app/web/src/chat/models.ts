// The choice of a model, on the Chat and Account pages.
import { money } from "../money";
import { INFERENCE_OFFER, type Prices } from "../protocol/inference";
import type { Offer } from "./api";

export function priceWords({ inputPrice, outputPrice }: Prices, cachedPrice?: string, surchargePercent?: number): string {
  const surcharge = surchargePercent ? ` Audits add ${surchargePercent} % to these prices.` : "";
  const cached = cachedPrice ? ` (${money(BigInt(cachedPrice))} if cached)` : "";
  return `${money(BigInt(inputPrice))} per million input tokens${cached}, ${money(BigInt(outputPrice))} per million output tokens.${surcharge}`;
}

export const offerPrices = (offer: Offer): string => priceWords(INFERENCE_OFFER.parse(offer.offer), offer.cachedPrice, offer.surchargePercent);

/** Keeps the choice, or takes the model of the page's address. If that has no offer, nothing is chosen. */
export function showModels(select: HTMLSelectElement, offers: Map<string, Offer>): void {
  const wanted = select.value || new URLSearchParams(location.search).get("model");
  // Anyone can list a model under another's name.
  const isShared = (name: string): boolean => [...offers.values()].filter((each) => each.name === name).length > 1;
  const options = [...offers].map(([id, { name, precision }]) => new Option(`${name} (${precision}${isShared(name) ? `, ${id.slice(0, 18)}` : ""})`, id, false, id === wanted));
  if (wanted && !offers.has(wanted)) options.unshift(new Option("That model is not on offer. Choose another.", "", false, true));
  select.replaceChildren(...options);
}
