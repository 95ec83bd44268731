-- The highest ratio of each receipt that has one, for the explorer. The receipt itself holds the signatures.
CREATE TABLE inference_ratios (
  request     bytea PRIMARY KEY REFERENCES inference_receipts ON DELETE CASCADE,
  device      bytea NOT NULL,
  model       bytea NOT NULL,
  tier        text NOT NULL,
  requested   boolean NOT NULL,        -- the consumer asked for the audit
  thousandths bigint NOT NULL,
  tokens      bigint NOT NULL,
  seen_ms     bigint NOT NULL          -- when this coordinator first saw a ratio of the receipt
);
CREATE INDEX inference_ratios_of_offer ON inference_ratios (device, model, seen_ms);
