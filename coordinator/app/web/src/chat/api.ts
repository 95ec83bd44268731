// The coordinator's inference routes.
import { accepted, ApiError, post, request } from "../http";
import type { Hex } from "../protocol/bytes";

export const RULES_VERSION_MAX = 5;

export interface Offer {
  offer: string;
  signature: string;
  name: string;
  kind: string;
  precision: string;
  contextTokens: number;
  tier?: string;
  rules: number;
  cachedPrice?: string;
  surchargePercent?: number;
}

export interface Listing {
  market: Hex;
  timeS: number;
  auditFactor: number;
  sessionMaxS: number;
  noticeS: number;
  depositMin: string;
  offers: Offer[];
}

export interface SessionState {
  state: "opening" | "open" | "ending" | "closed";
  spent: string;
}

export type AuditState = "pending" | "not_sampled" | "passed" | "failed" | "inconclusive" | "unclaimed";

export interface Receipt {
  response: string;
  responseSignature: string;
  audit: { state: AuditState; unrefunded?: boolean };
}

export interface Result {
  receipt: Receipt;
  output: string;
}

/** GET, or POST if there is a body. */
export const call = <T>(path: string, body?: object): Promise<T> => request<T>(`/v1/inference/${path}`, body);

/** The offers that the pages can use. They seal nothing, so they need no evidence. */
export const listOffers = (filter = ""): Promise<Listing> => call<Listing>(`offers?rules=${RULES_VERSION_MAX}&evidence=hash${filter}`);

/** Sends a request and passes on its text. Aborting the signal stops the generation. */
export async function stream(body: object, signal: AbortSignal, onText: (text: string) => void): Promise<Result> {
  const reader = (await accepted(await post("/v1/inference/requests", body, {}, signal))).body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  for (let read = await reader?.read(); read && !read.done; read = await reader?.read()) {
    const events = (rest + read.value).split("\n\n");
    rest = events.pop() ?? "";
    for (const event of events) {
      const name = /^event: ?(\w+)/m.exec(event)?.[1];
      const data = JSON.parse(/(?:^|\n)data:([^\n]*)/.exec(event)?.[1] ?? "{}");
      if (name === "result") return data as Result;
      if (name === "error") throw new ApiError(502, data);
      if (name === "delta") onText(String(data.text));
    }
  }
  throw new Error("The connection ended before the answer was complete.");
}
