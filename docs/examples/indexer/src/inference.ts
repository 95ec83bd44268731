import { ponder } from "ponder:registry";
import { failure, inferenceWindow } from "ponder:schema";
import { FAILURE_KINDS, nameOf } from "../abis";

ponder.on("InferenceMarket:WindowCommitted", async ({ event, context }) => {
  const { id, device, model, count, pay } = event.args;
  await context.db.insert(inferenceWindow).values({
    id,
    market: event.log.address,
    device,
    model,
    status: "COMMITTED",
    responses: count,
    claimed: pay,
    committedS: event.block.timestamp,
  });
});

ponder.on("InferenceMarket:ResponseFailed", async ({ event, context }) => {
  const { window, request, provider, kind, forfeit, refund } = event.args;
  await context.db.insert(failure).values({
    id: event.id,
    windowId: window,
    request,
    provider,
    kind: nameOf(FAILURE_KINDS, kind),
    forfeit,
    refund,
    atS: event.block.timestamp,
  });
  await context.db.update(inferenceWindow, { id: window }).set((row) => ({ refunded: row.refunded + refund }));
});

ponder.on("InferenceMarket:WindowCleared", async ({ event, context }) => {
  const { id, pay, inputTokens, outputTokens } = event.args;
  await context.db.update(inferenceWindow, { id }).set({ status: "CLEARED", paid: pay, inputTokens, outputTokens });
});

ponder.on("InferenceMarket:WindowReleased", async ({ event, context }) => {
  const { id, paid } = event.args;
  await context.db.update(inferenceWindow, { id }).set({ status: "RELEASED", released: paid });
});

ponder.on("InferenceMarket:WindowRefunded", async ({ event, context }) => {
  await context.db.update(inferenceWindow, { id: event.args.id }).set({ status: "REFUNDED" });
});

ponder.on("InferenceMarket:ChargeRefunded", async ({ event, context }) => {
  const { window, amount } = event.args;
  await context.db.update(inferenceWindow, { id: window }).set((row) => ({ refunded: row.refunded + amount }));
});
