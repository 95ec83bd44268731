# promtool test rules docs/monitoring/oracle-alerts.test.yml
rule_files: [oracle-alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'assay_oracle_health{instance="a"}', values: '2x5 0x20'}
      - {series: 'assay_oracle_health{instance="b"}', values: '2x120'}
      - {series: 'assay_oracle_gas_runway_seconds{instance="a"}', values: '100000x30'}
      - {series: 'assay_oracle_jobs_decided_total{instance="a"}', values: '0+10x120'}
      - {series: 'assay_oracle_jobs_unjudged_total{instance="a"}', values: '0+2x120'}
      - {series: 'assay_oracle_verdicts_late_total{instance="a"}', values: '0+1x120'}
      # Always the last of its committee, and one that is so now and then.
      - {series: 'assay_oracle_jobs_decided_total{instance="b"}', values: '0+10x120'}
      - {series: 'assay_oracle_jobs_unjudged_total{instance="b"}', values: '0+10x120'}
      - {series: 'assay_oracle_verdicts_late_total{instance="b"}', values: '0+10x120'}
      - {series: 'assay_oracle_jobs_decided_total{instance="c"}', values: '0+10x120'}
      - {series: 'assay_oracle_jobs_unjudged_total{instance="c"}', values: '0+3x120'}
      - {series: 'assay_oracle_verdicts_late_total{instance="c"}', values: '0+3x120'}
      # Drawn after ten minutes, with 13 hours to vote; "b" knows that there is none.
      - {series: 'assay_oracle_appeals_waiting{instance="a"}', values: '0x9 1x110'}
      - {series: 'assay_oracle_appeals_waiting{instance="b"}', values: '0x120'}
      - {series: 'assay_oracle_appeal_left_seconds{instance="a"}', values: '_x10 7200-60x110'}
    alert_rule_test:
      - {eval_time: 5m, alertname: OracleAppealWaits, exp_alerts: []}
      - eval_time: 20m
        alertname: OracleAppealWaits
        exp_alerts: [{exp_labels: {severity: ticket, instance: a}, exp_annotations: {summary: "The key was drawn for an appeal panel and loses stake unless it votes in time", runbook_url: "docs/operate/oracle-handbook.md#gas-or-stake-is-at-risk"}}]
      - {eval_time: 60m, alertname: OracleAppealEnds, exp_alerts: []}
      - eval_time: 80m
        alertname: OracleAppealEnds
        exp_alerts: [{exp_labels: {severity: page, instance: a}, exp_annotations: {summary: "Less than an hour is left for a vote that this key owes", runbook_url: "docs/operate/oracle-handbook.md#gas-or-stake-is-at-risk"}}]
      - {eval_time: 5m, alertname: OracleDown, exp_alerts: []}
      - eval_time: 10m
        alertname: OracleDown
        exp_alerts: [{exp_labels: {severity: page, instance: a}, exp_annotations: {summary: "The oracle is DOWN; its health page gives the reason", runbook_url: "docs/operate/oracle-handbook.md#the-node-is-unhealthy"}}]
      - {eval_time: 25m, alertname: OracleGone, exp_alerts: []}
      - eval_time: 40m
        alertname: OracleGone
        exp_alerts: [{exp_labels: {severity: page, instance: a}, exp_annotations: {summary: "An oracle does not respond on its health port", runbook_url: "docs/operate/oracle-handbook.md#the-node-is-unhealthy"}}]
      - eval_time: 10m
        alertname: OracleGasLow
        exp_alerts: [{exp_labels: {severity: ticket, instance: a}, exp_annotations: {summary: "The ETH for gas lasts less than a week", runbook_url: "docs/operate/oracle-handbook.md#gas-or-stake-is-at-risk"}}]
      - eval_time: 90m
        alertname: OracleMissesJobs
        exp_alerts:
          - {exp_labels: {severity: ticket, instance: a}, exp_annotations: {summary: "Of the last hour's jobs more than 5 % were never verified here, or more than half too late", runbook_url: "docs/operate/oracle-handbook.md#work-or-pay-is-late"}}
          - {exp_labels: {severity: ticket, instance: b}, exp_annotations: {summary: "Of the last hour's jobs more than 5 % were never verified here, or more than half too late", runbook_url: "docs/operate/oracle-handbook.md#work-or-pay-is-late"}}
  # Of the only one there was nothing for a day.
  - interval: 1h
    input_series:
      - {series: 'assay_oracle_health{instance="a"}', values: '2x3'}
    alert_rule_test:
      - eval_time: 30h
        alertname: OracleGone
        exp_alerts: [{exp_labels: {severity: page}, exp_annotations: {summary: "An oracle does not respond on its health port", runbook_url: "docs/operate/oracle-handbook.md#the-node-is-unhealthy"}}]
  - interval: 1m
    input_series:
      - {series: 'assay_oracle_inference_lag_seconds{instance="a"}', values: '4000x20'}
      - {series: 'assay_oracle_inference_lag_seconds{instance="b"}', values: '4000x10 0x10'}
    alert_rule_test:
      - eval_time: 18m
        alertname: OracleAuditsBehind
        exp_alerts: [{exp_labels: {severity: ticket, instance: a}, exp_annotations: {summary: "Re-runs are piling up, which delays providers' pay: raise inference.workers", runbook_url: "docs/operate/oracle-handbook.md#work-or-pay-is-late"}}]
  # One question expires at "a", while "b" only refuses questions.
  - interval: 1m
    input_series:
      - {series: 'assay_oracle_questions_expired_total{instance="a"}', values: '0x9 1x90'}
      - {series: 'assay_oracle_questions_expired_total{instance="b"}', values: '0x100'}
      - {series: 'assay_oracle_questions_refused_total{instance="b"}', values: '0+50x100'}
    alert_rule_test:
      - {eval_time: 5m, alertname: OracleQuestionsExpire, exp_alerts: []}
      - eval_time: 15m
        alertname: OracleQuestionsExpire
        exp_alerts: [{exp_labels: {severity: ticket, instance: a}, exp_annotations: {summary: "A question that this oracle could answer expired; the log names it and its model", runbook_url: "docs/operate/oracle-handbook.md#work-or-pay-is-late"}}]
      - {eval_time: 80m, alertname: OracleQuestionsExpire, exp_alerts: []}
  # Everything fails at "a". "b" has a passing fault of each kind, and no seat.
  - interval: 1m
    input_series:
      - {series: 'assay_oracle_signer_errors_total{instance="a"}', values: '0+1x30'}
      - {series: 'assay_oracle_signer_errors_total{instance="b"}', values: '0x9 1x20'}
      - {series: 'assay_oracle_peers_missing{instance="a"}', values: '1x30'}
      - {series: 'assay_oracle_peers_missing{instance="b"}', values: '1x3 0x26'}
      - {series: 'assay_oracle_inference_overdue_windows{instance="a"}', values: '1x30'}
      - {series: 'assay_oracle_inference_overdue_windows{instance="b"}', values: '1x3 0x26'}
      - {series: 'assay_oracle_gas_runway_seconds{instance="a"}', values: '0x30'}
      - {series: 'assay_oracle_gas_runway_seconds{instance="b"}', values: '0x3 2000000x26'}
      - {series: 'assay_oracle_health{instance="a"}', values: '1x30'}
      - {series: 'assay_oracle_health{instance="b"}', values: '1x30'}
      - {series: 'assay_oracle_seated{instance="a"}', values: '1x30'}
      - {series: 'assay_oracle_seated{instance="b"}', values: '0x30'}
      - {series: 'assay_oracle_component_health{instance="a",component="address"}', values: '1x30'}
      - {series: 'assay_oracle_component_health{instance="b",component="address"}', values: '1x3 2x26'}
      - {series: 'assay_oracle_component_health{instance="a",component="rpc"}', values: '1x30'}
      - {series: 'assay_oracle_component_health{instance="b",component="rpc"}', values: '1x3 2x26'}
      - {series: 'assay_oracle_component_health{instance="a",component="models"}', values: '1x30'}
      - {series: 'assay_oracle_component_health{instance="b",component="models"}', values: '1x3 2x26'}
    alert_rule_test:
      - eval_time: 20m
        alertname: OracleSignerFails
        exp_alerts: [{exp_labels: {severity: ticket, instance: a}, exp_annotations: {summary: "The signer or HSM fails repeatedly", runbook_url: "docs/operate/oracle-handbook.md#the-node-is-unhealthy"}}]
      - eval_time: 20m
        alertname: OraclePeerDown
        exp_alerts: [{exp_labels: {severity: ticket, instance: a}, exp_annotations: {summary: "A member of the committee is not connected", runbook_url: "docs/operate/oracle-handbook.md#a-connection-fails"}}]
      - eval_time: 20m
        alertname: OracleAddressUnreachable
        exp_alerts: [{exp_labels: {severity: page, instance: a, component: address}, exp_annotations: {summary: "The oracle does not answer at its published address", runbook_url: "docs/operate/oracle-handbook.md#a-connection-fails"}}]
      - eval_time: 20m
        alertname: OracleEndpointDown
        exp_alerts: [{exp_labels: {severity: page, instance: a, component: rpc}, exp_annotations: {summary: "An RPC endpoint of the oracle fails", runbook_url: "docs/operate/oracle-handbook.md#a-connection-fails"}}]
      - eval_time: 20m
        alertname: OracleModelNotAudited
        exp_alerts: [{exp_labels: {severity: page, instance: a, component: models}, exp_annotations: {summary: "A model is not loaded, or its engine fails", runbook_url: "docs/operate/oracle-handbook.md#work-or-pay-is-late"}}]
      - eval_time: 20m
        alertname: OraclePayOverdue
        exp_alerts: [{exp_labels: {severity: page, instance: a}, exp_annotations: {summary: "A provider's pay is overdue", runbook_url: "docs/operate/oracle-handbook.md#work-or-pay-is-late"}}]
      - eval_time: 20m
        alertname: OracleOutOfGas
        exp_alerts: [{exp_labels: {severity: page, instance: a}, exp_annotations: {summary: "The oracle cannot pay for a transaction", runbook_url: "docs/operate/oracle-handbook.md#gas-or-stake-is-at-risk"}}]
      - eval_time: 20m
        alertname: OracleDegraded
        exp_alerts: [{exp_labels: {severity: ticket, instance: a}, exp_annotations: {summary: "The oracle is DEGRADED; its health page gives the reason", runbook_url: "docs/operate/oracle-handbook.md#the-node-is-unhealthy"}}]
  # "a" loses its seat and exceeds its disk quota, while "b" starts for the first time.
  - interval: 1m
    input_series:
      - {series: 'assay_oracle_seated{instance="a"}', values: '1x3 0x9'}
      - {series: 'assay_oracle_seated{instance="b"}', values: 'NaN 1x12'}
      - {series: 'assay_oracle_component_health{instance="a",component="disk"}', values: '1x12'}
    alert_rule_test:
      - eval_time: 10m
        alertname: OracleSeatChanged
        exp_alerts: [{exp_labels: {severity: ticket, instance: a}, exp_annotations: {summary: "The key has joined or left the committee", runbook_url: "docs/operate/oracle-handbook.md#gas-or-stake-is-at-risk"}}]
      - eval_time: 10m
        alertname: OracleDiskLow
        exp_alerts: [{exp_labels: {severity: page, instance: a, component: disk}, exp_annotations: {summary: "Less than 2 GB are free, or writes fail: a node that cannot write stops", runbook_url: "docs/operate/oracle-handbook.md#the-node-is-unhealthy"}}]
