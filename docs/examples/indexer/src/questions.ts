import { ponder } from "ponder:registry";
import { question } from "ponder:schema";
import type { Address, Hex } from "viem";
import { ANSWER_KINDS, ANSWER_STATUSES, nameOf } from "../abis";

function keyOf(event: { args: { id: Hex }; log: { address: Address } }) {
  return { id: event.args.id, router: event.log.address };
}

/** An asker can send any bytes. The decoder has replaced invalid UTF-8, and PostgreSQL cannot store NUL. */
function storable(text: string): string {
  return text.replaceAll("\0", "\uFFFD");
}

ponder.on("AnswerRouter:Asked", async ({ event, context }) => {
  const { asker, deadline, fee, question: asked } = event.args;
  await context.db.insert(question).values({
    ...keyOf(event),
    asker,
    receiver: asked.receiver,
    model: asked.model,
    kind: nameOf(ANSWER_KINDS, asked.kind),
    prompt: storable(asked.prompt),
    choices: asked.choices.map(storable),
    min: asked.min,
    max: asked.max,
    fee,
    status: "OPEN",
    askedS: event.block.timestamp,
    deadlineS: BigInt(deadline),
  });
});

ponder.on("AnswerRouter:LeadDemanded", async ({ event, context }) => {
  await context.db.update(question, keyOf(event)).set({ minLead: event.args.minLead });
});

ponder.on("AnswerRouter:Answered", async ({ event, context }) => {
  const { number, text } = event.args;
  const status = nameOf(ANSWER_STATUSES, event.args.status);
  await context.db.update(question, keyOf(event)).set((row) => ({
    status,
    number: status === "DECIDED" ? number : null,
    text: row.kind === "TEXT" ? storable(text) : null,
  }));
});

ponder.on("AnswerRouter:QuestionRefunded", async ({ event, context }) => {
  await context.db.update(question, keyOf(event)).set({ status: "REFUNDED" });
});

ponder.on("AnswerRouter:CallbackFailed", async ({ event, context }) => {
  await context.db.update(question, keyOf(event)).set({ callbackFailed: true });
});

ponder.on("AnswerRouter:CallbackRepeated", async ({ event, context }) => {
  await context.db.update(question, keyOf(event)).set({ callbackFailed: false });
});
