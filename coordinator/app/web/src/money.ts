// Amounts as people write them; the tokens that jobs are paid in have six decimals.

const AMOUNT = /^(?=.*\d)\d{0,30}([.,]\d{0,6})?$/;
const AMBIGUOUS_COMMA = /^[1-9]\d{0,2},\d{3}$/;

const numberOf = (typed: string): string => typed.trim().replace(/^\$/, "");

/** Why the text is not an amount, or nothing. The server's DollarText reads each accepted amount in the same way. */
export function amountProblem(typed: string): string {
  const number = numberOf(typed);
  if (AMBIGUOUS_COMMA.test(number)) {
    return `The amount ${number} is ambiguous. Write ${number.replace(",", "")}, or ${number.replace(",", ".").replace(/0$/, "")} if the comma marks decimals.`;
  }
  return AMOUNT.test(number) ? "" : "Enter an amount such as 0.50 or 5000, with at most six decimals.";
}

/** Throws an error for the user if the text is not an amount. */
export function baseUnits(typed: string): bigint {
  const problem = amountProblem(typed);
  if (problem) throw new Error(problem);
  const [whole = "", part = ""] = numberOf(typed).split(/[.,]/);
  return BigInt(whole + part.padEnd(6, "0"));
}

export const money = (units: bigint): string => {
  const [whole, part] = [units / 1_000_000n, String(units % 1_000_000n).padStart(6, "0").replace(/0{0,4}$/, "")];
  return `$${whole}.${part}`;
};
