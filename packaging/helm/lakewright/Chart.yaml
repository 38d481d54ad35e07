apiVersion: v2
name: lakewright
description: Self-hosted, multi-tenant ingestion lakehouse
type: application
version: 0.1.0
appVersion: 0.1.0
