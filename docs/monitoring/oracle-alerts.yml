# Prometheus alert rules for a node of assay oracle.
# Each runbook_url is a path in the package. Prefix it with the URL of your copy of the manual.
groups:
  - name: assay-oracle
    rules:
      - alert: OracleGone
        expr: present_over_time(assay_oracle_health[1d]) unless assay_oracle_health or absent_over_time(assay_oracle_health[1d])
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "An oracle does not respond on its health port"
          runbook_url: docs/operate/oracle-handbook.md#the-node-is-unhealthy
      - alert: OracleDown
        expr: assay_oracle_health == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "The oracle is DOWN; its health page gives the reason"
          runbook_url: docs/operate/oracle-handbook.md#the-node-is-unhealthy
      # A node without a seat, such as a panel member, is always DEGRADED.
      - alert: OracleDegraded
        expr: assay_oracle_health == 1 unless assay_oracle_seated == 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "The oracle is DEGRADED; its health page gives the reason"
          runbook_url: docs/operate/oracle-handbook.md#the-node-is-unhealthy
      - alert: OracleAlarm
        expr: assay_oracle_alarm_total > 0
        labels: {severity: page}
        annotations:
          summary: "More than f oracles may be faulty; keep the node running and investigate at once"
          runbook_url: docs/operate/oracle-handbook.md#a-signature-is-in-doubt
      - alert: OracleContradiction
        expr: increase(assay_oracle_equivocation_seen_total[1h]) > 0
        labels: {severity: page}
        annotations:
          summary: "An oracle equivocated; assay oracle status shows whether it was this key"
          runbook_url: docs/operate/oracle-handbook.md#a-signature-is-in-doubt
      - alert: OracleFileOld
        expr: assay_oracle_store_older_total > 0
        labels: {severity: ticket}
        annotations:
          summary: "The node started over an older copy of its store; it abstains where it may have signed before"
          runbook_url: docs/operate/oracle-handbook.md#a-signature-is-in-doubt
      - alert: OraclePeersMissing
        expr: assay_oracle_peers_connected < assay_oracle_peers_wanted
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "Too few peers are connected to decide anything"
          runbook_url: docs/operate/oracle-handbook.md#a-connection-fails
      - alert: OracleMissesJobs
        expr: >-
          (increase(assay_oracle_jobs_unjudged_total[1h]) - increase(assay_oracle_verdicts_late_total[1h]))
          / (increase(assay_oracle_jobs_decided_total[1h]) > 20) > 0.05
          or increase(assay_oracle_jobs_unjudged_total[1h])
          / (increase(assay_oracle_jobs_decided_total[1h]) > 20) > 0.5
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "Of the last hour's jobs more than 5 % were never verified here, or more than half too late"
          runbook_url: docs/operate/oracle-handbook.md#work-or-pay-is-late
      - alert: OracleVerifiesSlowly
        expr: histogram_quantile(0.9, sum by (le, instance) (rate(assay_oracle_verify_seconds_bucket[15m]))) > 30
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "One verification in ten takes more than 30 s"
          runbook_url: docs/operate/oracle-handbook.md#work-or-pay-is-late
      - alert: OracleGasLow
        expr: assay_oracle_gas_runway_seconds < 7 * 86400 or assay_oracle_gas_balance_gwei == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "The ETH for gas lasts less than a week"
          runbook_url: docs/operate/oracle-handbook.md#gas-or-stake-is-at-risk
      - alert: OracleReportsUnsent
        expr: increase(assay_oracle_reports_unsent_total[30m]) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "This oracle could not send a report in its turn"
          runbook_url: docs/operate/oracle-handbook.md#gas-or-stake-is-at-risk
      - alert: OracleStakeLow
        expr: assay_oracle_seated == 1 and assay_oracle_stake_dollars < assay_oracle_stake_wanted_dollars
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "The stake is below what a seated key needs: anyone may remove it"
          runbook_url: docs/operate/oracle-handbook.md#gas-or-stake-is-at-risk
      - alert: OracleAppealWaits
        expr: assay_oracle_appeals_waiting > 0
        labels: {severity: ticket}
        annotations:
          summary: "The key was drawn for an appeal panel and loses stake unless it votes in time"
          runbook_url: docs/operate/oracle-handbook.md#gas-or-stake-is-at-risk
      - alert: OracleAppealEnds
        expr: assay_oracle_appeal_left_seconds < 3600
        labels: {severity: page}
        annotations:
          summary: "Less than an hour is left for a vote that this key owes"
          runbook_url: docs/operate/oracle-handbook.md#gas-or-stake-is-at-risk
      - alert: OracleChainOld
        expr: assay_oracle_chain_head_age_seconds > 180 or assay_oracle_chain_head_age_seconds < -10
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "This node sees no new blocks, or its clock is wrong"
          runbook_url: docs/operate/oracle-handbook.md#a-connection-fails
      - alert: OracleDiskLow
        expr: assay_oracle_data_free_bytes < 2e9 or ignoring (component) assay_oracle_component_health{component="disk"} < 2
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "Less than 2 GB are free, or writes fail: a node that cannot write stops"
          runbook_url: docs/operate/oracle-handbook.md#the-node-is-unhealthy
      - alert: OracleAuditsBehind
        expr: assay_oracle_inference_lag_seconds > 3600
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "Re-runs are piling up, which delays providers' pay: raise inference.workers"
          runbook_url: docs/operate/oracle-handbook.md#work-or-pay-is-late
      # Refused questions have no alert, because anyone can ask one.
      - alert: OracleQuestionsExpire
        expr: increase(assay_oracle_questions_expired_total[1h]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "A question that this oracle could answer expired; the log names it and its model"
          runbook_url: docs/operate/oracle-handbook.md#work-or-pay-is-late
      - alert: OracleSignerFails
        expr: increase(assay_oracle_signer_errors_total[15m]) > 3
        labels: {severity: ticket}
        annotations:
          summary: "The signer or HSM fails repeatedly"
          runbook_url: docs/operate/oracle-handbook.md#the-node-is-unhealthy
      - alert: OraclePeerDown
        expr: assay_oracle_peers_missing > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "A member of the committee is not connected"
          runbook_url: docs/operate/oracle-handbook.md#a-connection-fails
      - alert: OracleAddressUnreachable
        expr: assay_oracle_component_health{component="address"} < 2
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "The oracle does not answer at its published address"
          runbook_url: docs/operate/oracle-handbook.md#a-connection-fails
      - alert: OracleEndpointDown
        expr: assay_oracle_component_health{component="rpc"} < 2
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "An RPC endpoint of the oracle fails"
          runbook_url: docs/operate/oracle-handbook.md#a-connection-fails
      - alert: OracleModelNotAudited
        expr: assay_oracle_component_health{component="models"} < 2
        for: 15m
        labels: {severity: page}
        annotations:
          summary: "A model is not loaded, or its engine fails"
          runbook_url: docs/operate/oracle-handbook.md#work-or-pay-is-late
      - alert: OraclePayOverdue
        expr: assay_oracle_inference_overdue_windows > 0
        for: 15m
        labels: {severity: page}
        annotations:
          summary: "A provider's pay is overdue"
          runbook_url: docs/operate/oracle-handbook.md#work-or-pay-is-late
      - alert: OracleOutOfGas
        expr: assay_oracle_gas_runway_seconds == 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "The oracle cannot pay for a transaction"
          runbook_url: docs/operate/oracle-handbook.md#gas-or-stake-is-at-risk
      # Unlike changes(), this ignores the NaN that a node exports until it has read a committee.
      - alert: OracleSeatChanged
        expr: max_over_time(assay_oracle_seated[1h]) > min_over_time(assay_oracle_seated[1h])
        labels: {severity: ticket}
        annotations:
          summary: "The key has joined or left the committee"
          runbook_url: docs/operate/oracle-handbook.md#gas-or-stake-is-at-risk
