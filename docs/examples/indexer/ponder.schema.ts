// Amounts are in token base units, and times in seconds of chain time.
import { bigint, index, onchainTable, onchainView, primaryKey, sql } from "ponder";

/** One attempt of an order, at a fixed price or metered. Rentals are metered jobs. */
export const job = onchainTable(
  "job",
  (t) => ({
    id: t.bigint().notNull(),
    /** Whether an upgrade has replaced its market. Ids are unique only within one generation of markets. */
    replaced: t.boolean().notNull(),
    metered: t.boolean().notNull().default(false),
    orderHash: t.hex(),
    consumer: t.hex(),
    provider: t.hex(),
    device: t.hex(),
    /** For a metered job, per second or request. */
    price: t.bigint().notNull().default(0n),
    verdict: t.text().notNull().default("NONE"),
    paid: t.bigint().notNull().default(0n),
    /** The part of `paid` that the last verdict granted, which a dispute can change. */
    paidByVerdict: t.bigint().notNull().default(0n),
    refunded: t.bigint().notNull().default(0n),
    slashed: t.bigint().notNull().default(0n),
    orderedS: t.bigint(),
    endedS: t.bigint(),
    endedBlock: t.bigint(),
  }),
  (table) => ({
    key: primaryKey({ columns: [table.id, table.replaced] }),
    byConsumer: index().on(table.consumer),
    byProvider: index().on(table.provider),
  }),
);

/** A batch of inference responses for which a device claims pay. */
export const inferenceWindow = onchainTable(
  "inference_window",
  (t) => ({
    id: t.hex().primaryKey(),
    market: t.hex().notNull(),
    device: t.hex().notNull(),
    model: t.hex().notNull(),
    /** COMMITTED, CLEARED, RELEASED or REFUNDED. */
    status: t.text().notNull(),
    responses: t.integer().notNull(),
    claimed: t.bigint().notNull(),
    refunded: t.bigint().notNull().default(0n),
    /** By consumers, after refunds. This and the tokens are 0 until the oracles clear the window. */
    paid: t.bigint().notNull().default(0n),
    inputTokens: t.bigint().notNull().default(0n),
    outputTokens: t.bigint().notNull().default(0n),
    /** To the provider, after fees and debt. */
    released: t.bigint().notNull().default(0n),
    committedS: t.bigint().notNull(),
  }),
  (table) => ({ byDevice: index().on(table.device) }),
);

/** A failed audit. One response can fail twice, with different kinds. */
export const failure = onchainTable("failure", (t) => ({
  id: t.text().primaryKey(),
  windowId: t.hex().notNull(),
  request: t.hex().notNull(),
  provider: t.hex().notNull(),
  kind: t.text().notNull(),
  /** The refund and the penalty together. */
  forfeit: t.bigint().notNull(),
  refund: t.bigint().notNull(),
  atS: t.bigint().notNull(),
}));

export const question = onchainTable(
  "question",
  (t) => ({
    id: t.hex().notNull(),
    router: t.hex().notNull(),
    asker: t.hex().notNull(),
    receiver: t.hex().notNull(),
    model: t.hex().notNull(),
    kind: t.text().notNull(),
    prompt: t.text().notNull(),
    choices: t.json().$type<string[]>().notNull(),
    min: t.bigint().notNull(),
    max: t.bigint().notNull(),
    minLead: t.integer().notNull().default(0),
    fee: t.bigint().notNull(),
    status: t.text().notNull(),
    /** The integer, or the index of the choice. It is null unless the status is DECIDED. */
    number: t.bigint(),
    text: t.text(),
    /** Whether the receiver's callback failed, and has not been repeated with success. */
    callbackFailed: t.boolean().notNull().default(false),
    askedS: t.bigint().notNull(),
    deadlineS: t.bigint().notNull(),
  }),
  (table) => ({ key: primaryKey({ columns: [table.id, table.router] }), byAsker: index().on(table.asker) }),
);

/** A week's root of rewards. `total` is cumulative over all weeks. */
export const rewardRoot = onchainTable(
  "reward_root",
  (t) => ({
    distributor: t.hex().notNull(),
    week: t.bigint().notNull(),
    root: t.hex().notNull(),
    total: t.bigint().notNull(),
    claimableS: t.bigint().notNull(),
    vetoed: t.boolean().notNull(),
  }),
  (table) => ({ key: primaryKey({ columns: [table.distributor, table.week] }) }),
);

/** A claim of rewards. */
export const reward = onchainTable("reward", (t) => ({
  id: t.text().primaryKey(),
  distributor: t.hex().notNull(),
  account: t.hex().notNull(),
  amount: t.bigint().notNull(),
  atS: t.bigint().notNull(),
}));

/** One row of sums over the whole history. As in the explorer, a job counts once it has ended. */
export const total = onchainView("total", {
  jobs: bigint("jobs").notNull(),
  jobsPaid: bigint("jobs_paid").notNull(),
  jobsRefunded: bigint("jobs_refunded").notNull(),
  jobsSlashed: bigint("jobs_slashed").notNull(),
  paidWindows: bigint("paid_windows").notNull(),
  tokens: bigint("tokens").notNull(),
  inferencePaid: bigint("inference_paid").notNull(),
  inferenceRefunded: bigint("inference_refunded").notNull(),
  failedResponses: bigint("failed_responses").notNull(),
  questions: bigint("questions").notNull(),
  questionsDecided: bigint("questions_decided").notNull(),
  /** After refunds. */
  questionFees: bigint("question_fees").notNull(),
  rewardsClaimed: bigint("rewards_claimed").notNull(),
}).as(sql`
  SELECT * FROM
    (SELECT count(*) AS jobs, coalesce(sum(paid), 0) AS jobs_paid, coalesce(sum(refunded), 0) AS jobs_refunded,
            coalesce(sum(slashed), 0) AS jobs_slashed FROM ${job} WHERE ended_s IS NOT NULL) j,
    (SELECT count(*) AS paid_windows, coalesce(sum(input_tokens + output_tokens), 0) AS tokens,
            coalesce(sum(paid), 0) AS inference_paid FROM ${inferenceWindow} WHERE paid > 0) w,
    (SELECT coalesce(sum(refunded), 0) AS inference_refunded FROM ${inferenceWindow}) r,
    (SELECT count(DISTINCT request) AS failed_responses FROM ${failure}) f,
    (SELECT count(*) AS questions, count(*) FILTER (WHERE status = 'DECIDED') AS questions_decided,
            coalesce(sum(fee) FILTER (WHERE status <> 'REFUNDED'), 0) AS question_fees FROM ${question}) q,
    (SELECT coalesce(sum(amount), 0) AS rewards_claimed FROM ${reward}) c
`);
