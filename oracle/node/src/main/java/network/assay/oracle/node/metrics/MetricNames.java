package network.assay.oracle.node.metrics;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The help texts of the metrics. Exported names have the prefix {@code assay_oracle_}, and counters
 * the suffix {@code _total}. The counters listed here are registered at startup with the value 0,
 * so that alert rules find them before their first increment.
 */
final class MetricNames {
  private static final Map<String, String> COUNTERS =
      names(
          "acceptance_missing",
          "jobs whose consumer did not accept before the deadline",
          "alarm",
          "events that are impossible with at most f faulty oracles; an operator must investigate",
          "bundle_acknowledged",
          "evidence bundles acknowledged to devices",
          "bundle_fetched",
          "certified bundles taken from a peer, because the device did not bring them",
          "bundle_second_refused",
          "second bundles of a job, refused",
          "certificate_conflict",
          "certificates of a bundle other than the one shown before",
          "connections_crowded_out",
          "connections closed within their handshake because too many were",
          "duty_missed",
          "jobs that could not be verified here after all tries",
          "equivocation_seen",
          "proofs that an oracle contradicted itself",
          "events_failed",
          "events that the loop dropped because of a defect",
          "heights_decided",
          "heights that the committee decided",
          "answers_delivered",
          "answers to contracts' questions that this oracle sent to the chain",
          "questions_expired",
          "questions that this oracle could answer, but that got no answer by their deadline",
          "questions_refused",
          "questions that this oracle cannot answer, such as those to a model that it lacks",
          "inference_audits_failed",
          "inference responses that failed this oracle's re-run",
          "inference_audits_inconclusive",
          "inference responses whose re-run gave no clear result",
          "inference_audits_passed",
          "inference responses that passed this oracle's re-run",
          "inference_demands",
          "inference windows for which this oracle sent a demand",
          "inference_windows",
          "inference windows that this oracle acknowledged",
          "inference_windows_refused",
          "proposals of inference windows that this oracle refused",
          "ingress_refused",
          "requests of agents and readers that were refused",
          "ingress_too_busy",
          "requests refused because too many were under way",
          "jobs_agreed",
          "jobs on which 2f+1 oracles agreed",
          "jobs_decided",
          "jobs that the committee decided",
          "jobs_dropped",
          "jobs that no verdict settles any more",
          "jobs_unjudged",
          "jobs decided before this oracle had verified them",
          "observation_attempts_failed",
          "attempts in which the oracles did not see the same",
          "opening_withheld",
          "openings that a device owed and did not bring in time",
          "peer_messages_dropped",
          "messages to a peer that found its queue full",
          "peer_messages_refused",
          "messages that a peer refused",
          "peer_refused",
          "messages of members that the committee's rules refused",
          "peer_sends_failed",
          "messages that this machine could not send, mostly for lack of memory; they are retried",
          "peer_too_busy",
          "calls of a peer beyond what one may have under way",
          "peer_unknown",
          "connections whose TLS key the chain does not know",
          "replica_late",
          "replicas committed after others had shown their answer",
          "reports_accepted",
          "reports that the chain took for good",
          "reports_ready",
          "reports with 2f+1 signatures",
          "reports_sent",
          "reports that this oracle handed to the chain",
          "reports_unsent",
          "reports that this oracle could not hand to the chain in its turn",
          "signer_errors",
          "requests for a signature that the signer or HSM failed",
          "spans_dropped",
          "spans that the collector of traces did not take in time",
          "store_older",
          "starts over an older copy of the node's file, found out by the peers",
          "telemetry_batches_accepted",
          "batches of readings stored from devices",
          "telemetry_batches_copied",
          "batches of readings copied from other oracles",
          "telemetry_batches_refused",
          "batches of readings refused",
          "telemetry_conflict",
          "devices that signed two batches of telemetry for one moment",
          "telemetry_reports_posted",
          "hourly reports that this oracle sent to the chain",
          "telemetry_reports_signed",
          "hourly reports that this oracle scored and signed",
          "verdict_checkpoint",
          "judgements of work that goes on",
          "verdict_failed",
          "jobs that failed by the consumer's own doing",
          "verdict_fraud",
          "jobs that this oracle found fraudulent",
          "verdict_inconclusive",
          "jobs that this oracle found inconclusive",
          "verdict_no_evidence",
          "jobs whose device showed nothing",
          "verdict_ok",
          "jobs that this oracle found correct",
          "verdict_partial",
          "jobs of which a part was done",
          "verdicts_late",
          "judgements that came after the committee's decision");

  private static final Map<String, String> GAUGES =
      names(
          "appeal_left_seconds",
          "time for the most urgent of these votes; NaN: none, or not known",
          "appeals_waiting",
          "appeals that wait for this key's vote, or it loses stake; NaN: not known",
          "chain_head_age_seconds",
          "this machine's clock less the newest block's time",
          "gas_balance_gwei",
          "ETH balance of the account that sends reports",
          "gas_spent_today_gwei",
          "ETH spent since midnight UTC",
          "health",
          "2 UP, 1 DEGRADED, 0 DOWN; the health page gives the reason",
          "height",
          "height that the committee is deciding",
          "inference_backlog",
          "inference responses that wait for their re-run",
          "inference_lag_seconds",
          "time since the commit of the oldest window whose re-runs are unfinished",
          "inference_overdue_windows",
          "inference windows whose pay should have been cleared by now",
          "jobs_open",
          "jobs that are not settled yet",
          "questions_open",
          "contracts' questions that await their answer",
          "loop_backlog",
          "events that wait for the node's one decider",
          "peer_messages_waiting",
          "messages that wait for a peer",
          "peers_connected",
          "other oracles with a live connection",
          "peers_missing",
          "other members of the current committee without a live connection",
          "peers_wanted",
          "connections without which the committee decides nothing",
          "seated",
          "1 while the key is in the current committee",
          "stake_dollars",
          "stake behind the key that is not on its way out",
          "stake_wanted_dollars",
          "least stake of a seated key",
          "telemetry_devices_connected",
          "devices that are connected for measurements",
          "telemetry_hours_pending",
          "closed hours with readings that wait for their report",
          "uploads_running",
          "bundles being uploaded");

  private static final Map<String, String> BY_PEER =
      names("peer_faults", "calls, messages and TLS keys refused, by the oracle that sent them");

  private static final Map<String, String> HISTOGRAMS =
      names(
          "verify_seconds",
          "time for one judgement of a job's evidence",
          "inference_audit_seconds",
          "time for one re-run of an inference response",
          "telemetry_scoring_seconds",
          "time to fetch and score the batches of one hour");

  private MetricNames() {}

  private static Map<String, String> names(String... pairs) {
    Map<String, String> out = new LinkedHashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      out.put(pairs[i], pairs[i + 1]);
    }
    return Collections.unmodifiableMap(out);
  }

  static Iterable<String> counters() {
    return COUNTERS.keySet();
  }

  /** Returns a metric's help text, which has no final full stop. */
  static String help(String name) {
    return COUNTERS.getOrDefault(
        name,
        GAUGES.getOrDefault(
            name, HISTOGRAMS.getOrDefault(name, BY_PEER.getOrDefault(name, "not described yet"))));
  }
}
