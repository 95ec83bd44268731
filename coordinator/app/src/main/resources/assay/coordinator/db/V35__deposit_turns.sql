-- The cached price that a deposit's first request signed, so that a repetition signs the same. Null if it signed none.
ALTER TABLE inference_sessions ADD COLUMN cached_price bigint;
