import { ponder } from "ponder:registry";
import { reward, rewardRoot } from "ponder:schema";

ponder.on("Rewards:RootPublished", async ({ event, context }) => {
  const { epoch, root, total, claimableFrom } = event.args;
  const published = { root, total, claimableS: BigInt(claimableFrom), vetoed: false };
  // A week can be published again after a veto.
  await context.db
    .insert(rewardRoot)
    .values({ distributor: event.log.address, week: epoch, ...published })
    .onConflictDoUpdate(published);
});

ponder.on("Rewards:RootVetoed", async ({ event, context }) => {
  await context.db.update(rewardRoot, { distributor: event.log.address, week: event.args.epoch }).set({ vetoed: true });
});

ponder.on("Rewards:RewardClaimed", async ({ event, context }) => {
  const { account, amount } = event.args;
  await context.db
    .insert(reward)
    .values({ id: event.id, distributor: event.log.address, account, amount, atS: event.block.timestamp });
});
