# To be paged, add an "alerting" section that names your Alertmanager.
global: {scrape_interval: 15s}
rule_files: ["*-alerts.yml"]
scrape_configs:
