// JSON requests to the coordinator.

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

export async function accepted(response: Response): Promise<Response> {
  if (!response.ok) throw new ApiError(response.status, await response.json().catch(() => ({})));
  return response;
}

export function post(path: string, body: object, headers: Record<string, string> = {}, signal?: AbortSignal): Promise<Response> {
  return fetch(path, { method: "POST", headers: { "Content-Type": "application/json", ...headers }, body: JSON.stringify(body), signal });
}

/** GET, or POST if there is a body. */
export async function request<T>(path: string, body?: object): Promise<T> {
  return (await (await accepted(await (body ? post(path, body) : fetch(path)))).json()) as T;
}
