# Prometheus alert rules for assay coordinator. Scrape the coordinators of one database under one job label.
# Each runbook_url is a path in the package. Prefix it with the URL of your copy of the manual.
groups:
  - name: assay-coordinator
    rules:
      - alert: CoordinatorGone
        expr: present_over_time(assay_coordinator_health[1h]) unless on (job) assay_coordinator_health or absent_over_time(assay_coordinator_health[1h])
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "No coordinator responds on its management port"
          runbook_url: docs/operate/coordinator.md#the-coordinator-is-down
      - alert: CoordinatorDown
        expr: assay_coordinator_component_health == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "The component {{ $labels.component }} is DOWN; /v1/health gives the reason"
          runbook_url: docs/operate/coordinator.md#a-component-is-not-up
      - alert: CoordinatorDegraded
        expr: assay_coordinator_component_health{component!~"chain|disk|gas|pause|sales"} == 1
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "The component {{ $labels.component }} is DEGRADED; /v1/health gives the reason"
          runbook_url: docs/operate/coordinator.md#a-component-is-not-up
      - alert: CoordinatorNetworkPaused
        expr: max by (job) (assay_coordinator_paused_until_seconds) > 0
        labels: {severity: page}
        annotations:
          summary: "Governance has paused new sales until {{ $value | humanizeTimestamp }}"
          runbook_url: docs/operate/protocol-team.md#respond-to-an-emergency
      - alert: CoordinatorNoLeader
        expr: max by (job) (assay_coordinator_leader) == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "No coordinator follows the chain; check the database"
          runbook_url: docs/operate/coordinator.md#the-coordinator-is-down
      - alert: CoordinatorChainLag
        expr: assay_coordinator_chain_lag_blocks > 30
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "The coordinator is more than 30 blocks behind; check the RPC endpoints"
          runbook_url: docs/operate/coordinator.md#an-endpoint-is-failing
      - alert: CoordinatorOutboxStuck
        expr: max by (job) (assay_coordinator_outbox_oldest_seconds > 300)
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "A transaction has waited for over 5 minutes; check gas and the RPC endpoints"
          runbook_url: docs/operate/coordinator.md#gas-is-low
      - alert: CoordinatorGasLow
        expr: min by (job) (assay_coordinator_gas_runway_seconds) < 3 * 86400
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "Gas runs out within 3 days; send ETH to the coordinator's address"
          runbook_url: docs/operate/coordinator.md#gas-is-low
      - alert: CoordinatorNoOffers
        expr: max by (job) (assay_coordinator_offers) == 0 unless on (job) assay_coordinator_model_offers > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "No provider has an offer; check that agents can reach the gRPC port"
          runbook_url: docs/operate/coordinator.md#a-model-is-not-on-sale
      - alert: CoordinatorRefunds
        expr: max by (job) (assay_coordinator_jobs_last_hour{outcome="refunded"}) > 5 + max by (job) (assay_coordinator_jobs_last_hour{outcome="paid"}) / 4
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "Many jobs end in a refund; check the providers and the oracles"
          runbook_url: docs/operate/coordinator.md#jobs-are-refunded
      - alert: CoordinatorHttpErrors
        expr: sum by (job, instance) (rate(http_server_requests_seconds_count{status=~"5..", uri=~"/v1/.*"}[5m])) / sum by (job, instance) (rate(http_server_requests_seconds_count{uri=~"/v1/.*"}[5m])) > 0.05 and on (job, instance) assay_coordinator_health
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "More than 5 % of API requests fail with a server error"
          runbook_url: docs/operate/coordinator.md#a-component-is-not-up
      - alert: CoordinatorOutOfGas
        expr: min by (job) (assay_coordinator_gas_runway_seconds) == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "The coordinator has no gas for new orders; /v1/health says how much to send"
          runbook_url: docs/operate/coordinator.md#gas-is-low
      - alert: CoordinatorModelNotOnSale
        expr: max by (job, model) (assay_coordinator_model_missing) == 1
        for: 3m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.model }} is no longer on sale; assay doctor says who must act"
          runbook_url: docs/operate/coordinator.md#a-model-is-not-on-sale
      # A provider that leaves must not page anyone, so this needs an oracle that is down, or fewer than 2f+1 auditors.
      - alert: CoordinatorOraclesStopSales
        expr: >-
          max by (job, model) (assay_coordinator_model_missing == 1 and (
            (assay_coordinator_model_auditors and on (job, instance) assay_coordinator_oracle_up == 0)
            or 3 * assay_coordinator_model_auditors
              <= on (job, instance) group_left 2 * count by (job, instance) (assay_coordinator_oracle_up)))
        for: 3m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.model }} is off sale while oracles are missing; tell their operators"
          runbook_url: docs/operate/coordinator.md#a-model-is-not-on-sale
      - alert: CoordinatorOracleDown
        expr: max by (job, oracle) (assay_coordinator_oracle_up) == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Oracle {{ $labels.oracle }} is down or unreachable; tell its operator"
          runbook_url: docs/operate/coordinator.md#an-oracle-is-down
      - alert: CoordinatorPayOverdue
        expr: max by (job) (assay_coordinator_windows_overdue) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "Pay for inference is overdue; run assay doctor"
          runbook_url: docs/operate/coordinator.md#pay-is-overdue
      - alert: CoordinatorEndpointDown
        expr: assay_coordinator_component_health{component="chain"} == 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "An RPC endpoint is failing; /v1/health names it"
          runbook_url: docs/operate/coordinator.md#an-endpoint-is-failing
      - alert: CoordinatorDiskLow
        expr: assay_coordinator_component_health{component="disk"} < 2
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "The data folder is nearly full or cannot be written"
          runbook_url: docs/operate/coordinator.md#the-disk-is-full
