# Example configuration of Prometheus. The alert rules and the dashboard expect that the job is named "mosaik".
global:
  scrape_interval: 15s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: mosaik
    static_configs:
      - targets: ["10.0.0.1:9464", "10.0.0.2:9464"]
