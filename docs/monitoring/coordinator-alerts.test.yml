# promtool test rules docs/monitoring/coordinator-alerts.test.yml
# Every alert fires for the job "bad", and none for "good".
rule_files: [coordinator-alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'assay_coordinator_health{job="bad", instance="a"}', values: '2x60 stale'}
      - {series: 'assay_coordinator_health{job="good", instance="b"}', values: '2x90'}
      - {series: 'assay_coordinator_health{job="good", instance="replaced"}', values: '2x5 stale'}
      - {series: 'assay_coordinator_component_health{job="bad", component="sender"}', values: '0x60'}
      - {series: 'assay_coordinator_component_health{job="bad", component="committee"}', values: '1x60'}
      - {series: 'assay_coordinator_component_health{job="good", component="sender"}', values: '2x60'}
      - {series: 'assay_coordinator_leader{job="bad"}', values: '0x60'}
      - {series: 'assay_coordinator_leader{job="good", instance="b"}', values: '1x60'}
      - {series: 'assay_coordinator_leader{job="good", instance="c"}', values: '0x60'}
      - {series: 'assay_coordinator_chain_lag_blocks{job="bad"}', values: '0+5x60'}
      - {series: 'assay_coordinator_chain_lag_blocks{job="good"}', values: '2x60'}
      - {series: 'assay_coordinator_outbox_oldest_seconds{job="bad"}', values: '0+60x60'}
      - {series: 'assay_coordinator_outbox_oldest_seconds{job="good"}', values: '4x60'}
      - {series: 'assay_coordinator_gas_runway_seconds{job="bad"}', values: '200000x40 0x20'}
      - {series: 'assay_coordinator_gas_runway_seconds{job="good"}', values: '300000x60'}
      - {series: 'assay_coordinator_offers{job="bad"}', values: '0x60'}
      - {series: 'assay_coordinator_offers{job="good"}', values: '3x60'}
      - {series: 'assay_coordinator_offers{job="only inference"}', values: '0x60'}
      - {series: 'assay_coordinator_model_offers{job="only inference", model="m"}', values: '1x60'}
      - {series: 'assay_coordinator_jobs_last_hour{job="bad", outcome="paid"}', values: '10x60'}
      - {series: 'assay_coordinator_jobs_last_hour{job="bad", outcome="refunded"}', values: '10x60'}
      - {series: 'assay_coordinator_jobs_last_hour{job="good", outcome="paid"}', values: '100x60'}
      - {series: 'assay_coordinator_jobs_last_hour{job="good", outcome="refunded"}', values: '10x60'}
      - {series: 'http_server_requests_seconds_count{job="bad", instance="a", uri="/v1/jobs", status="500"}', values: '0+10x60'}
      - {series: 'http_server_requests_seconds_count{job="good", instance="b", uri="/v1/jobs", status="500"}', values: '0+1x60'}
      - {series: 'http_server_requests_seconds_count{job="good", instance="b", uri="/v1/jobs", status="202"}', values: '0+100x60'}
      - {series: 'assay_coordinator_model_missing{job="bad", model="m"}', values: '1x60'}
      - {series: 'assay_coordinator_model_missing{job="good", model="m"}', values: '0x60'}
      - {series: 'assay_coordinator_oracle_up{job="bad", oracle="k"}', values: '0x60'}
      - {series: 'assay_coordinator_oracle_up{job="good", oracle="k"}', values: '1x60'}
      - {series: 'assay_coordinator_windows_overdue{job="bad"}', values: '1x60'}
      - {series: 'assay_coordinator_windows_overdue{job="good"}', values: '0x60'}
      - {series: 'assay_coordinator_component_health{job="bad", component="chain"}', values: '1x60'}
      - {series: 'assay_coordinator_component_health{job="good", component="chain"}', values: '2x60'}
      - {series: 'assay_coordinator_component_health{job="bad", component="disk"}', values: '1x60'}
      - {series: 'assay_coordinator_component_health{job="good", component="disk"}', values: '2x60'}
      - {series: 'assay_coordinator_component_health{job="bad", component="pause"}', values: '1x60'}
      - {series: 'assay_coordinator_paused_until_seconds{job="bad"}', values: '604800x60'}
      - {series: 'assay_coordinator_paused_until_seconds{job="good"}', values: '0x60'}
    alert_rule_test:
      - eval_time: 50m
        alertname: CoordinatorNetworkPaused
        exp_alerts:
          - exp_labels: {severity: page, job: bad}
            exp_annotations:
              summary: "Governance has paused new sales until 1970-01-08 00:00:00 +0000 UTC"
              runbook_url: docs/operate/protocol-team.md#respond-to-an-emergency
      - eval_time: 70m
        alertname: CoordinatorGone
        exp_alerts:
          - exp_labels: {severity: page, job: bad, instance: a}
            exp_annotations:
              summary: "No coordinator responds on its management port"
              runbook_url: docs/operate/coordinator.md#the-coordinator-is-down
      - eval_time: 50m
        alertname: CoordinatorDown
        exp_alerts:
          - exp_labels: {severity: page, job: bad, component: sender}
            exp_annotations:
              summary: "The component sender is DOWN; /v1/health gives the reason"
              runbook_url: docs/operate/coordinator.md#a-component-is-not-up
      - eval_time: 50m
        alertname: CoordinatorDegraded
        exp_alerts:
          - exp_labels: {severity: ticket, job: bad, component: committee}
            exp_annotations:
              summary: "The component committee is DEGRADED; /v1/health gives the reason"
              runbook_url: docs/operate/coordinator.md#a-component-is-not-up
      - eval_time: 50m
        alertname: CoordinatorNoLeader
        exp_alerts:
          - exp_labels: {severity: page, job: bad}
            exp_annotations:
              summary: "No coordinator follows the chain; check the database"
              runbook_url: docs/operate/coordinator.md#the-coordinator-is-down
      - eval_time: 50m
        alertname: CoordinatorChainLag
        exp_alerts:
          - exp_labels: {severity: page, job: bad}
            exp_annotations:
              summary: "The coordinator is more than 30 blocks behind; check the RPC endpoints"
              runbook_url: docs/operate/coordinator.md#an-endpoint-is-failing
      - eval_time: 50m
        alertname: CoordinatorOutboxStuck
        exp_alerts:
          - exp_labels: {severity: page, job: bad}
            exp_annotations:
              summary: "A transaction has waited for over 5 minutes; check gas and the RPC endpoints"
              runbook_url: docs/operate/coordinator.md#gas-is-low
      - eval_time: 50m
        alertname: CoordinatorGasLow
        exp_alerts:
          - exp_labels: {severity: ticket, job: bad}
            exp_annotations:
              summary: "Gas runs out within 3 days; send ETH to the coordinator's address"
              runbook_url: docs/operate/coordinator.md#gas-is-low
      - eval_time: 50m
        alertname: CoordinatorNoOffers
        exp_alerts:
          - exp_labels: {severity: ticket, job: bad}
            exp_annotations:
              summary: "No provider has an offer; check that agents can reach the gRPC port"
              runbook_url: docs/operate/coordinator.md#a-model-is-not-on-sale
      - eval_time: 50m
        alertname: CoordinatorRefunds
        exp_alerts:
          - exp_labels: {severity: ticket, job: bad}
            exp_annotations:
              summary: "Many jobs end in a refund; check the providers and the oracles"
              runbook_url: docs/operate/coordinator.md#jobs-are-refunded
      - eval_time: 50m
        alertname: CoordinatorHttpErrors
        exp_alerts:
          - exp_labels: {severity: ticket, job: bad, instance: a}
            exp_annotations:
              summary: "More than 5 % of API requests fail with a server error"
              runbook_url: docs/operate/coordinator.md#a-component-is-not-up
      - eval_time: 50m
        alertname: CoordinatorOutOfGas
        exp_alerts:
          - exp_labels: {severity: page, job: bad}
            exp_annotations:
              summary: "The coordinator has no gas for new orders; /v1/health says how much to send"
              runbook_url: docs/operate/coordinator.md#gas-is-low
      - eval_time: 50m
        alertname: CoordinatorModelNotOnSale
        exp_alerts:
          - exp_labels: {severity: ticket, job: bad, model: m}
            exp_annotations:
              summary: "m is no longer on sale; assay doctor says who must act"
              runbook_url: docs/operate/coordinator.md#a-model-is-not-on-sale
      - eval_time: 50m
        alertname: CoordinatorOracleDown
        exp_alerts:
          - exp_labels: {severity: ticket, job: bad, oracle: k}
            exp_annotations:
              summary: "Oracle k is down or unreachable; tell its operator"
              runbook_url: docs/operate/coordinator.md#an-oracle-is-down
      - eval_time: 50m
        alertname: CoordinatorPayOverdue
        exp_alerts:
          - exp_labels: {severity: ticket, job: bad}
            exp_annotations:
              summary: "Pay for inference is overdue; run assay doctor"
              runbook_url: docs/operate/coordinator.md#pay-is-overdue
      - eval_time: 50m
        alertname: CoordinatorEndpointDown
        exp_alerts:
          - exp_labels: {severity: ticket, job: bad, component: chain}
            exp_annotations:
              summary: "An RPC endpoint is failing; /v1/health names it"
              runbook_url: docs/operate/coordinator.md#an-endpoint-is-failing
      - eval_time: 50m
        alertname: CoordinatorDiskLow
        exp_alerts:
          - exp_labels: {severity: page, job: bad, component: disk}
            exp_annotations:
              summary: "The data folder is nearly full or cannot be written"
              runbook_url: docs/operate/coordinator.md#the-disk-is-full
  - interval: 1m
    input_series:
      - {series: 'assay_coordinator_model_missing{job="down", model="m"}', values: '1x10'}
      - {series: 'assay_coordinator_model_auditors{job="down", model="m"}', values: '1x10'}
      - {series: 'assay_coordinator_oracle_up{job="down", oracle="k"}', values: '0x10'}
      - {series: 'assay_coordinator_model_missing{job="unloaded", model="m"}', values: '1x10'}
      - {series: 'assay_coordinator_model_auditors{job="unloaded", model="m"}', values: '0x10'}
      - {series: 'assay_coordinator_oracle_up{job="unloaded", oracle="k"}', values: '1x10'}
      - {series: 'assay_coordinator_model_missing{job="provider left", model="m"}', values: '1x10'}
      - {series: 'assay_coordinator_model_auditors{job="provider left", model="m"}', values: '1x10'}
      - {series: 'assay_coordinator_oracle_up{job="provider left", oracle="k"}', values: '1x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: CoordinatorOraclesStopSales
        exp_alerts:
          - exp_labels: {severity: page, job: down, model: m}
            exp_annotations:
              summary: "m is off sale while oracles are missing; tell their operators"
              runbook_url: docs/operate/coordinator.md#a-model-is-not-on-sale
          - exp_labels: {severity: page, job: unloaded, model: m}
            exp_annotations:
              summary: "m is off sale while oracles are missing; tell their operators"
              runbook_url: docs/operate/coordinator.md#a-model-is-not-on-sale
