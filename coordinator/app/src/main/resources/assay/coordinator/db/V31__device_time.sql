-- The same device time in one pass over each table. A lookup or a function call for each device took most of the time.
CREATE OR REPLACE FUNCTION network_time(since bigint, until bigint)
RETURNS TABLE (device bytea, seen_s bigint, busy_s bigint, sold_seen_s bigint) LANGUAGE sql STABLE AS $$
  WITH seen AS (
    SELECT s.device, range_agg(int8range(greatest(s.from_s, since), least(s.to_s, until))) AS spans
      FROM network_seen s WHERE s.to_s > since AND s.from_s < until GROUP BY s.device
  ), jobs AS (
    SELECT j.device, range_agg(int8range(greatest(j.begun_s, since), least(coalesce(j.ended_s, until), until))) AS busy,
           range_agg(int8range(j.begun_s, j.begun_s + j.sold_s)) AS sold
      FROM network_jobs j WHERE j.begun_s < until AND (j.ended_s IS NULL OR j.ended_s > since) GROUP BY j.device
  ), inference AS (
    SELECT w.device, sum(w.busy_s) AS seconds
      FROM network_windows w WHERE w.cleared_s >= since AND w.cleared_s < until GROUP BY w.device
  )
  SELECT seen.device, offered.seconds::bigint,
         least(offered.seconds, held.seconds + coalesce(inference.seconds, 0))::bigint,
         least(offered.seconds, paid.seconds + coalesce(inference.seconds, 0))::bigint
    FROM seen LEFT JOIN jobs USING (device) LEFT JOIN inference USING (device),
         LATERAL (SELECT coalesce(sum(upper(r) - lower(r)), 0) FROM unnest(seen.spans) r) offered(seconds),
         LATERAL (SELECT coalesce(sum(upper(r) - lower(r)), 0) FROM unnest(seen.spans * jobs.busy) r) held(seconds),
         LATERAL (SELECT coalesce(sum(upper(r) - lower(r)), 0) FROM unnest(seen.spans * jobs.busy * jobs.sold) r) paid(seconds)
$$;
DROP FUNCTION network_job_time;

CREATE INDEX network_seen_latest ON network_seen (device, to_s);
