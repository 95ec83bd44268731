// Amounts as people write them; the tokens that jobs are paid in have six decimals.

/** As the server reads it: a comma is as good as a point. */
export function baseUnits(typed: string): bigint {
  const [whole = "0", part = ""] = typed.trim().replace("$", "").replace(",", ".").split(".");
  return BigInt(whole || "0") * 1_000_000n + BigInt(part.padEnd(6, "0").slice(0, 6) || "0");
}

export const money = (units: bigint): string => {
  const [whole, part] = [units / 1_000_000n, String(units % 1_000_000n).padStart(6, "0").replace(/0{0,4}$/, "")];
  return `$${whole}.${part}`;
};
