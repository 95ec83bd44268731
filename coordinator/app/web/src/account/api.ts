// The coordinator's routes about an account. Amounts are token base units.
import type { WalletCall } from "../deposit";
import { request } from "../http";
import type { Hex } from "../protocol/bytes";

export interface Holding {
  kind: string;
  id: string;
  amount: string;
  returnsAtS?: number;
  release?: WalletCall;
  /** The name of a session's model. */
  model?: string;
}

export interface Balance {
  wallet: string;
  gasWei: string;
  closingSessions: string[];
  withdrawable: string;
  pending: string;
  staked: string;
  total: string;
  holdings: Holding[];
  notSearched: string[];
  chainTimeS: number;
}

export interface Purchase {
  name: string;
  kind: "JOB" | "RENTAL" | "SERVICE" | "CLUSTER";
  runs: string;
  state: string;
  price: string;
  hourly: boolean;
  spent: string;
}

export interface Order {
  orderHash: Hex;
  jobId: string;
  purchase: Purchase;
}

export interface Day {
  day: string;
  inference: string;
  jobs: string;
  questions: string;
}

export interface Stake {
  manager: Hex;
  unbondingMaxS: number;
  allowance: string;
  staked: string;
  unbondable: string;
  unbonding: string;
  delegation?: Delegation;
}

export interface Delegation {
  providerStake: string;
  room: string;
  commissionBps: number;
  nextCommissionBps: number;
  shares: string;
  amount: string;
  unbonding: string;
  availableAtS: number;
}

const ORDER_PAGES_MAX = 10;

export const readBalance = (account: Hex): Promise<Balance> => request(`/v1/accounts/${account}/balance`);
export const readSpending = (account: Hex): Promise<{ days: Day[] }> => request(`/v1/accounts/${account}/spending`);
export const readStake = (account: Hex, provider = ""): Promise<Stake> => request(`/v1/accounts/${account}/stake${provider && `?provider=${provider}`}`);

export async function readOpenOrders(account: Hex): Promise<Order[]> {
  const orders: Order[] = [];
  let before = "";
  for (let page = 0; page < ORDER_PAGES_MAX; page++) {
    const { jobs, next } = await request<{ jobs: Order[]; next: string }>(`/v1/jobs?consumer=${account}&open=true&limit=100${before}`);
    orders.push(...jobs);
    if (!next) break;
    before = `&before=${next}`;
  }
  return orders;
}
