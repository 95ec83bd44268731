-- Every later query of a table queues behind a migration that waits for its lock, so the migration gives up and retries.
-- The setting ends with the transaction. A concurrent index build has none, blocks nobody, and may wait.
DO $$ BEGIN PERFORM set_config('lock_timeout', '250ms', true); END $$;
