# Scrapes the Compose service. Elsewhere, list the metrics.listen address of every node.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [rules.yml]
scrape_configs:
  - job_name: lakewright
    static_configs:
      - targets: ["lakewright:7403"]
