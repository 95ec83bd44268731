// What an audit's ratio says about an answer, in the words of RatioReading.java.
import type { Ratio } from "./protocol/inference-receipt";

const TOKENS_FOR_8_BITS = 64;
const TOKENS_FOR_4_BITS = 16;
const REDUCED_TIER = 2;
const FOUR_BITS = "weights reduced to 4 bits";

/** From the model's manifest. */
export interface RatioLimits {
  full: number;
  reduced: number;
  hasReducedTier: boolean;
  /** The less precise set-ups that calibration has measured, as plain and bounded text. May be empty. */
  reducedSetups: string;
  /** The same for the controls beyond both limits. Empty for a listing of release 0.5.0. */
  controls?: string;
  hasFp8Yardstick?: boolean;
  isPrecisionUnchecked?: boolean;
}

function rulesOut({ value, tokens }: Ratio, limits: RatioLimits): string {
  if (!limits.controls && limits.isPrecisionUnchecked) return "";
  const wrong = limits.controls ? `the measured controls (${limits.controls})` : FOUR_BITS;
  const isMeasured = limits.hasReducedTier && limits.reducedSetups;
  if (isMeasured && value <= limits.full && tokens >= TOKENS_FOR_8_BITS) return `${wrong}, and the measured set-ups (${limits.reducedSetups})`;
  return value <= limits.reduced && tokens >= (limits.controls ? TOKENS_FOR_8_BITS : TOKENS_FOR_4_BITS) ? wrong : "";
}

function conclusion(ratio: Ratio, limits: RatioLimits, flags: number, passed: boolean): string {
  const limit = ((flags >> 2) & 3) === REDUCED_TIER && limits.hasReducedTier ? limits.reduced : limits.full;
  const caveat = limits.isPrecisionUnchecked ? " One audit does not check this model's precision." : "";
  const stated = `The limit of its tier is ${limit.toFixed(2)}.${caveat}`;
  if (passed) {
    const engines = rulesOut(ratio, limits);
    if (!engines) return `${stated} This measurement rules out no cheaper weights.`;
    return (
      `${stated} By the calibration of the model's lister, that rules out ${engines}. ` +
      "The ratio does not show which model chose the tokens; a separate, weaker check tests that."
    );
  }
  if (ratio.value <= limit) return `${stated} The ratio is only one of the audit's checks.`;
  return ratio.value <= limits.reduced ? `${stated} By this ratio, the answer is less precise than that tier promises.` : stated;
}

/** `flags` are those of the signed request, and `passed` means that every oracle passed the answer. */
export function describeRatio(ratio: Ratio, limits: RatioLimits | undefined, flags: number, passed: boolean): string {
  const run = limits?.hasFp8Yardstick ? "FP8" : "16-bit";
  const measured = `Over ${ratio.tokens} tokens, the answer's rounding error was ${ratio.value.toFixed(2)} times that of an oracle's own ${run} run.`;
  return `${measured} ${limits ? conclusion(ratio, limits, flags, passed) : "What that rules out depends on the limits in the model's listing."}`;
}
