-- Finds a hosted key's sessions. A crash can leave an invalid index, so a repeat drops it first.
DROP INDEX CONCURRENTLY IF EXISTS inference_sessions_of_consumer;
CREATE INDEX CONCURRENTLY inference_sessions_of_consumer ON inference_sessions (consumer)
  WHERE state IN ('OPENING', 'OPEN', 'ENDING');
