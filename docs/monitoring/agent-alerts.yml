# Prometheus alert rules for a node agent. docs/provide/agent.md says what to do for each.
groups:
  - name: assay-agent
    rules:
      - alert: AgentGone
        expr: max by (instance) (present_over_time(assay_agent_health[1d])) unless on (instance) assay_agent_health or absent_over_time(assay_agent_health[1d])
        for: 2m
        labels: {severity: page}
        annotations: {summary: "An agent does not respond; a missed opening costs stake"}
      - alert: AgentDown
        expr: assay_agent_health == 0
        for: 2m
        labels: {severity: page}
        annotations: {summary: "A component is DOWN; /health gives the reason"}
      - alert: AgentDegraded
        expr: assay_agent_health == 1
        for: 15m
        labels: {severity: ticket}
        annotations: {summary: "A component is DEGRADED; /health gives the reason"}
      - alert: AgentJobContested
        expr: assay_agent_jobs_contested > 0
        labels: {severity: page}
        annotations: {summary: "A job has a FRAUD verdict or an open dispute; keep the agent running"}
      - alert: AgentJobsUnpaid
        expr: increase(assay_agent_jobs_closed_total{outcome="unpaid"}[1h]) > 3
        labels: {severity: ticket}
        annotations: {summary: "Several jobs ended without pay; assay agent status gives the reasons"}
      - alert: AgentAuditFailed
        expr: increase(assay_agent_inference_audits_failed_total[1h]) > 0
        labels: {severity: ticket}
        annotations: {summary: "An inference response failed its audit; the log gives the reason and the cost"}
      - alert: AgentInferenceSuspended
        expr: assay_agent_inference_suspended == 1
        labels: {severity: page}
        annotations: {summary: "The provider is suspended from the inference market"}
