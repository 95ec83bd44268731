-- The x402 session whose spare funds this one.
ALTER TABLE inference_sessions ADD COLUMN spare_of bytea;
CREATE UNIQUE INDEX inference_sessions_by_spare ON inference_sessions (spare_of) WHERE spare_of IS NOT NULL;
