// Folds a job's events into its row, by the same rules as the coordinator's JobTally.
import { type Context, ponder } from "ponder:registry";
import { job } from "ponder:schema";
import type { Address, Hex } from "viem";
import { nameOf, VERDICTS } from "../abis";
import { isReplaced } from "../book";

type Job = typeof job.$inferSelect;
type Block = { number: bigint; timestamp: bigint };
type JobEvent<Args> = { args: Args & { jobId: bigint }; log: { address: Address }; block: Block };
type Order = { orderHash: Hex; consumer: Address };
type Offer = { provider: Address; device: Address; price: bigint };

/** Makes a handler from a function that returns the columns that an event changes. */
function change<Args>(columns: (args: NoInfer<Args>, row: Job, block: Block) => Partial<Job>) {
  return async ({ event, context }: { event: JobEvent<Args>; context: { db: Context["db"] } }) => {
    const key = { id: event.args.jobId, replaced: isReplaced(event.log.address) };
    const row = (await context.db.find(job, key)) ?? (await context.db.insert(job).values(key));
    const changed = columns(event.args, row, event.block);
    if (Object.keys(changed).length > 0) await context.db.update(job, key).set(changed);
  };
}

const ordered = ({ orderHash, consumer }: Order, block: Block) => ({ orderHash, consumer, orderedS: block.timestamp });
const assigned = ({ provider, device, price }: Offer) => ({ provider, device, price });
const ended = (block: Block) => ({ endedS: block.timestamp, endedBlock: block.number });
const judged = (code: number, paidByVerdict: bigint) => ({ verdict: nameOf(VERDICTS, code), paidByVerdict });

ponder.on(
  "JobMarket:JobFunded",
  change((args, _, block) => ordered(args, block)),
);
ponder.on("JobMarket:JobAssigned", change(assigned));
ponder.on(
  "JobMarket:JobOpened",
  change((args, _, block) => ({ ...ordered(args, block), ...assigned(args) })),
);
ponder.on(
  "JobMarket:JobReported",
  change(({ code, paid }, row, block) =>
    // A verdict on a job that has ended follows its refund, and moves no money.
    row.endedS !== null
      ? { verdict: nameOf(VERDICTS, code) }
      : { ...judged(code, paid), paid, refunded: row.refunded + row.price - paid, ...ended(block) },
  ),
);
ponder.on(
  "JobMarket:JobRefunded",
  // What comes back before the end is change, because the offer asked for less than was paid.
  change(({ amount }, row) => (row.endedS === null ? {} : { refunded: row.refunded + amount })),
);
const end = change((_args, _row, block) => ended(block));
ponder.on("JobMarket:JobExpired", end);
ponder.on("JobMarket:JobFailed", end);
ponder.on("JobMarket:JobCancelled", end);

ponder.on(
  "RateMarket:RateJobOpened",
  change((args, _, block) => ({ ...ordered(args, block), ...assigned(args), metered: true })),
);
ponder.on(
  "RateMarket:RateVerdict",
  change(({ code, paid, refunded, cumulative }, row, block) => {
    if (row.endedS !== null) return judged(code, paid);
    const ending = VERDICTS[code] === "CHECKPOINT" ? {} : ended(block);
    return { ...judged(code, paid), paid: cumulative, refunded: row.refunded + refunded, ...ending };
  }),
);
ponder.on(
  "RateMarket:VoucherPaid",
  change(({ paid }) => ({ paid })),
);
ponder.on(
  "RateMarket:RateJobClosed",
  change(({ paid }, _, block) => ({ paid, ...ended(block) })),
);
ponder.on(
  "RateMarket:JobRefunded",
  change(({ amount }, row) => ({ refunded: row.refunded + amount })),
);

ponder.on(
  "Settlement:DisputeResolved",
  change(({ code, paid, upheld }, row, block) => {
    if (upheld) return {};
    const more = paid - row.paidByVerdict;
    const ending = row.endedS === null ? ended(block) : {};
    return { ...judged(code, paid), paid: row.paid + more, refunded: row.refunded - more, ...ending };
  }),
);
ponder.on(
  "Settlement:JobSlashed",
  change(({ taken }, row) => ({ slashed: row.slashed + taken })),
);
