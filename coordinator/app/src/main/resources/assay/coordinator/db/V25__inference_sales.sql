-- Requests that went to a device and may have no receipt yet.
CREATE TABLE inference_requests (
  id        bytea PRIMARY KEY,
  session   bytea NOT NULL REFERENCES inference_sessions,
  words     bytea NOT NULL,
  signature bytea NOT NULL
);

-- What each cleared inference window sold, from the market's events.
CREATE TABLE network_windows (
  id            bytea PRIMARY KEY,
  device        bytea NOT NULL,
  block         bigint NOT NULL,
  cleared_s     bigint NOT NULL,
  input_tokens  bigint NOT NULL,
  output_tokens bigint NOT NULL,
  busy_s        bigint NOT NULL,
  paid          numeric(39) NOT NULL
);
CREATE INDEX network_windows_cleared ON network_windows (cleared_s);
CREATE INDEX network_windows_of_device ON network_windows (device, cleared_s);

-- The market whose earlier windows were read after an upgrade.
ALTER TABLE network_through ADD COLUMN inference_market bytea;

-- Device time now includes inference, up to the time on offer.
ALTER FUNCTION network_time RENAME TO network_job_time;
CREATE FUNCTION network_time(since bigint, until bigint)
RETURNS TABLE (device bytea, seen_s bigint, busy_s bigint, sold_seen_s bigint) LANGUAGE sql STABLE AS $$
  SELECT t.device, t.seen_s, least(t.seen_s, t.busy_s + i.busy_s), least(t.seen_s, t.sold_seen_s + i.busy_s)
    FROM network_job_time(since, until) t,
         LATERAL (SELECT coalesce(sum(w.busy_s), 0)::bigint AS busy_s FROM network_windows w
                   WHERE w.device = t.device AND w.cleared_s >= since AND w.cleared_s < until) i
$$;

-- The tier and rules version in the request of an x402 purchase.
ALTER TABLE inference_sessions ADD COLUMN rule_flags smallint NOT NULL DEFAULT 0;
