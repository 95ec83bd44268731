-- The inference markets' events, for the explorer. The columns after kind are set where the event has such a field.
CREATE TABLE network_events (
  block     bigint NOT NULL,
  log_index integer NOT NULL,
  at_s      bigint NOT NULL,
  tx        text NOT NULL,
  topics    text[] NOT NULL,
  data      bytea NOT NULL,
  kind      text NOT NULL,
  window_id bytea,
  session   bytea,
  request   bytea,
  account   bytea,                           -- the consumer, the provider or the oracle's key
  device    bytea,
  model     bytea,
  amount    numeric(39) NOT NULL,
  refund    numeric(39) NOT NULL,            -- what went back to a consumer
  PRIMARY KEY (block, log_index)
);
CREATE INDEX network_events_by_tx ON network_events USING hash (tx);
CREATE INDEX network_events_by_kind ON network_events (kind, at_s);
CREATE INDEX network_events_by_window ON network_events (window_id) WHERE window_id IS NOT NULL;
CREATE INDEX network_events_by_session ON network_events (session) WHERE session IS NOT NULL;
CREATE INDEX network_events_by_request ON network_events (request) WHERE request IS NOT NULL;
CREATE INDEX network_events_by_account ON network_events (account, kind, at_s) WHERE account IS NOT NULL;
CREATE INDEX network_commits_by_device ON network_events (device, at_s) WHERE kind = 'WINDOW_COMMITTED';
CREATE INDEX network_commits_by_model ON network_events (model, at_s) INCLUDE (window_id) WHERE kind = 'WINDOW_COMMITTED';

-- A background task now reads the earlier events once.
UPDATE network_through SET inference_market = NULL;

CREATE INDEX network_jobs_by_tx ON network_jobs USING gin ((ARRAY[ordered_tx, begun_tx, ended_tx, slashed_tx]));
CREATE INDEX network_jobs_by_order ON network_jobs (order_hash);
CREATE INDEX network_jobs_of_provider ON network_jobs (provider, ended_s);
CREATE INDEX network_devices_of_provider ON network_devices (provider);

ALTER TABLE inference_receipts
  ADD COLUMN window_id  bytea,               -- null until f+1 oracles name it, and for receipts that were final before
  ADD COLUMN audited_ms bigint;              -- when this coordinator first saw the audit's outcome
UPDATE inference_receipts SET audited_ms = checked_at_ms WHERE audit_state IN ('PASSED', 'FAILED', 'INCONCLUSIVE');
CREATE INDEX inference_audits_by_time ON inference_receipts (audited_ms) WHERE audited_ms IS NOT NULL;
CREATE INDEX inference_audits_by_window ON inference_receipts (window_id) WHERE audited_ms IS NOT NULL;
CREATE INDEX inference_audits_by_session ON inference_receipts (session) WHERE audited_ms IS NOT NULL;
-- The device is the end of a session's third word.
CREATE INDEX inference_sessions_by_device ON inference_sessions (substring(words FROM 77 FOR 20));
