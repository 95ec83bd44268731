-- The grade of each order, read from the transaction that funded it. A background task fills it, also for earlier jobs.
CREATE TABLE network_orders (
  order_hash bytea PRIMARY KEY,
  grade      smallint NOT NULL               -- 0: the order is not in that transaction's input
);
ALTER TABLE network_jobs ADD COLUMN graded boolean; -- null until the order is in network_orders
CREATE INDEX network_jobs_ungraded ON network_jobs (ordered_s) WHERE graded IS NULL;

CREATE OR REPLACE VIEW network_settled AS
  SELECT j.job_id, j.unit, j.consumer, j.provider, j.device, d.device_class, j.price, j.begun_s, j.begun_tx, j.ended_s, j.ended_tx,
         j.verdict, j.paid, j.refunded, j.slashed, j.slashed_tx, j.sold_s,
         j.begun_s IS NOT NULL AS is_accepted,
         j.paid > 0 AND j.slashed_tx IS NULL AS is_paid,
         j.verdict BETWEEN 1 AND 4 AS is_judged,
         j.slashed_tx IS NOT NULL AS is_slashed,
         j.paid = 0 AND j.refunded > 0 AS is_refunded,
         coalesce(o.grade, 0) AS grade
    FROM network_jobs j LEFT JOIN network_devices d USING (device) LEFT JOIN network_orders o USING (order_hash)
   WHERE j.ended_s IS NOT NULL;

-- For each device that was on offer in a span: for how long, how much of that it held a job, and how much of that was paid for.
DROP FUNCTION network_time;
CREATE FUNCTION network_time(since bigint, until bigint)
RETURNS TABLE (device bytea, seen_s bigint, busy_s bigint, sold_seen_s bigint) LANGUAGE sql STABLE AS $$
  WITH seen AS (
    SELECT s.device, range_agg(int8range(greatest(s.from_s, since), least(s.to_s, until))) AS spans
      FROM network_seen s WHERE s.to_s > since AND s.from_s < until GROUP BY s.device
  ), jobs AS (
    SELECT j.device, range_agg(int8range(greatest(j.begun_s, since), least(coalesce(j.ended_s, until), until))) AS busy,
           range_agg(int8range(j.begun_s, j.begun_s + j.sold_s)) AS sold
      FROM network_jobs j WHERE j.begun_s < until AND (j.ended_s IS NULL OR j.ended_s > since) GROUP BY j.device
  )
  SELECT seen.device, network_seconds(seen.spans), coalesce(network_seconds(seen.spans * jobs.busy), 0),
         coalesce(network_seconds(seen.spans * jobs.busy * jobs.sold), 0)
    FROM seen LEFT JOIN jobs USING (device)
$$;

-- One row for each hourly report on chain. The columns from device_hours on are 0 until its scores are fetched from an oracle.
CREATE TABLE network_reports (
  round                 bigint PRIMARY KEY,
  hour                  bigint NOT NULL,
  from_s                bigint NOT NULL,
  last_s                bigint NOT NULL,     -- the hour's last second
  digest                bytea NOT NULL,
  manifest_hash         bytea NOT NULL,
  scores_root           bytea NOT NULL,
  gpu_hours             bigint NOT NULL,
  gpu_hours_sold_micros bigint NOT NULL,
  scored                boolean NOT NULL DEFAULT false,
  asked_ms              bigint NOT NULL DEFAULT 0, -- wall clock of the last request for its scores
  device_hours          bigint NOT NULL DEFAULT 0,
  signed_hours          bigint NOT NULL DEFAULT 0,
  confirmed_hours       bigint NOT NULL DEFAULT 0,
  attested_hours        bigint NOT NULL DEFAULT 0,
  gpu_energy_j          bigint NOT NULL DEFAULT 0,
  gpu_energy_s          bigint NOT NULL DEFAULT 0
);
CREATE INDEX network_reports_by_time ON network_reports (last_s);
CREATE INDEX network_reports_unscored ON network_reports (asked_ms) WHERE NOT scored;

CREATE TABLE network_feed_values (
  round bigint NOT NULL REFERENCES network_reports ON DELETE CASCADE,
  name  text NOT NULL,
  value numeric NOT NULL,
  PRIMARY KEY (round, name)
);

-- Each device's score in a report. Rows are kept for 35 days, like the oracles' inputs.
CREATE TABLE network_device_hours (
  round      bigint NOT NULL REFERENCES network_reports ON DELETE CASCADE,
  device     bytea NOT NULL,
  class_name text NOT NULL,
  grade      text NOT NULL,
  quality    smallint NOT NULL,              -- unflagged readings per thousand required
  active     boolean NOT NULL,
  energy_j   bigint NOT NULL,
  anomaly    integer,                        -- in thousandths; null without enough peers
  deductions integer NOT NULL,
  reason     text NOT NULL,                  -- the first deduction
  PRIMARY KEY (device, round)
);
CREATE INDEX network_device_hours_by_round ON network_device_hours (round);
