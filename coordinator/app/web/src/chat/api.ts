// The coordinator's inference routes.
import type { Hex } from "../protocol/bytes";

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

/** The coordinator's refusal. */
export class ApiError extends Error {
  readonly code: string | undefined;

  constructor(
    readonly status: number,
    body: { error?: { message?: string; code?: string } },
  ) {
    super(body.error?.message ?? `The server answered with HTTP ${status}.`);
    this.code = body.error?.code;
  }
}

async function send(path: string, body?: object, signal?: AbortSignal): Promise<Response> {
  const post = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body), signal };
  const response = await fetch(`/v1/inference/${path}`, body ? post : {});
  if (!response.ok) throw new ApiError(response.status, await response.json().catch(() => ({})));
  return response;
}

/** GET, or POST if there is a body. */
export async function call<T>(path: string, body?: object): Promise<T> {
  return (await (await send(path, body)).json()) as T;
}

/** Sends a request and passes on its text. Aborting the signal stops the generation. */
export async function stream(body: object, signal: AbortSignal, onText: (text: string) => void): Promise<Result> {
  const reader = (await send("requests", body, signal)).body?.pipeThrough(new TextDecoderStream()).getReader();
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
