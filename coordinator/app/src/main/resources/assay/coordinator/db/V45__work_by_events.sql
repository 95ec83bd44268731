-- Whether the session was charged or closed since the oracles were last asked about its receipts.
ALTER TABLE inference_sessions ADD COLUMN receipts_due boolean NOT NULL DEFAULT false;
CREATE INDEX inference_sessions_with_due_receipts ON inference_sessions (id) WHERE receipts_due;

-- How the audits of each model's receipts ended. Pruning a receipt does not change its count.
CREATE TABLE inference_audit_counts (
  model  bytea PRIMARY KEY,
  passed bigint NOT NULL,
  failed bigint NOT NULL
);

-- The model is the fourth word of a session. Rows are written in key order, so that replicas cannot deadlock.
CREATE FUNCTION count_audits() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO inference_audit_counts AS c
  SELECT * FROM (
    SELECT (SELECT substring(words FROM 97 FOR 32) FROM inference_sessions WHERE id = session) AS model,
           sum(change * (audit_state = 'PASSED')::int) AS passed, sum(change * (audit_state = 'FAILED')::int) AS failed
    FROM (SELECT session, audit_state, 1 AS change FROM new_rows
          UNION ALL SELECT session, audit_state, -1 FROM old_rows) r
    WHERE audit_state IN ('PASSED', 'FAILED') GROUP BY 1) changes
  WHERE passed <> 0 OR failed <> 0 ORDER BY model
  ON CONFLICT (model) DO UPDATE SET passed = c.passed + excluded.passed, failed = c.failed + excluded.failed;
  RETURN NULL;
END $$;

CREATE TRIGGER count_audits AFTER UPDATE ON inference_receipts
  REFERENCING OLD TABLE AS old_rows NEW TABLE AS new_rows FOR EACH STATEMENT EXECUTE FUNCTION count_audits();

INSERT INTO inference_audit_counts
SELECT substring(s.words FROM 97 FOR 32), count(*) FILTER (WHERE audit_state = 'PASSED'),
       count(*) FILTER (WHERE audit_state = 'FAILED')
FROM inference_receipts r JOIN inference_sessions s ON s.id = r.session
WHERE audit_state IN ('PASSED', 'FAILED') GROUP BY 1;
DROP INDEX inference_receipts_audited;

-- A model's page sums its last 30 days from this index alone. Older windows need no model.
ALTER TABLE network_windows ADD COLUMN model bytea;
UPDATE network_windows w SET model = c.model FROM network_events c
WHERE c.window_id = w.id AND c.kind = 'WINDOW_COMMITTED'
  AND w.cleared_s >= (SELECT at_s FROM network_through) - 31 * 86400;
CREATE INDEX network_windows_of_model ON network_windows (model, cleared_s)
  INCLUDE (input_tokens, output_tokens, busy_s, paid);
