import { readFileSync } from "node:fs";
import type { Address } from "viem";

interface AddressBook {
  chainId: string;
  deployBlock: string;
  market: Address;
  settlement: Address;
  contracts?: Record<string, { address: Address }>;
}

const book: AddressBook = JSON.parse(readFileSync(process.env.ASSAY_DEPLOYMENT ?? "", "utf8"));

// A book that was written by hand may have no list of contracts.
const contracts = Object.entries({
  JobMarket: { address: book.market },
  Settlement: { address: book.settlement },
  ...book.contracts,
}).map(([name, { address }]) => ({
  name: name.replace(/^(Previous)+/, ""),
  address: address.toLowerCase() as Address,
  isReplaced: name.startsWith("Previous"),
}));

export const chainId = Number(book.chainId);

/** An upgrade keeps this block, so it precedes the replaced contracts too. */
export const deployBlock = Number(book.deployBlock);

/** The contracts of these names that the book has, with those that they replaced. */
export function addressesOf(...names: string[]): Address[] {
  return contracts.filter(({ name }) => names.includes(name)).map(({ address }) => address);
}

/** Whether an upgrade has replaced this contract. */
export function isReplaced(address: Address): boolean {
  return contracts.some((contract) => contract.isReplaced && contract.address === address.toLowerCase());
}
