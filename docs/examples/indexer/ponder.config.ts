import { createConfig } from "ponder";
import { zeroAddress } from "viem";
import * as abis from "./abis";
import { addressesOf, chainId, deployBlock } from "./book";

const DEVELOPMENT_CHAIN_ID = 31_337;

function source(...names: string[]) {
  const addresses = addressesOf(...names);
  // Handlers need their contract to be configured, and nodes read an empty list of addresses as "any".
  const address = addresses.length > 0 ? addresses : [zeroAddress];
  return { chain: "assay", address, startBlock: deployBlock } as const;
}

export default createConfig({
  chains: {
    assay: {
      id: chainId,
      rpc: process.env.ASSAY_RPC,
      // Ponder caches blocks by chain id, which all development chains share.
      disableCache: chainId === DEVELOPMENT_CHAIN_ID,
    },
  },
  contracts: {
    JobMarket: { ...source("JobMarket"), abi: abis.JobMarket },
    RateMarket: { ...source("RateMarket"), abi: abis.RateMarket },
    Settlement: { ...source("Settlement"), abi: abis.Settlement },
    // The market delegates to InferenceClearing, so those events have the market's address too.
    InferenceMarket: { ...source("InferenceMarket"), abi: [...abis.InferenceMarket, ...abis.InferenceClearing] },
    // The second router has all events of the first.
    AnswerRouter: { ...source("AnswerRouter", "AnswerRouterV2"), abi: abis.AnswerRouterV2 },
    Rewards: { ...source("RewardDistributor", "SponsorDistributor"), abi: abis.RewardDistributor },
  },
});
