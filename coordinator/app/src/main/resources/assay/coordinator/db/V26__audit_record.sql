-- The pages count the audited receipts, which are a small part of all.
CREATE INDEX inference_receipts_audited ON inference_receipts (session, audit_state)
  WHERE audit_state IN ('PASSED', 'FAILED');
