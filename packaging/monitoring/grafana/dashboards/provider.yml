apiVersion: 1
providers:
  - name: lakewright
    type: file
    options:
      path: /etc/grafana/provisioning/dashboards
