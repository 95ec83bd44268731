-- The run time that a per-second container's device reports, and the highest voucher of its consumer.
CREATE TABLE job_vouchers (
  job_id     bigint PRIMARY KEY,
  run_s      bigint NOT NULL DEFAULT 0,
  cumulative numeric NOT NULL DEFAULT 0,
  words      bytea,
  signature  bytea
);
