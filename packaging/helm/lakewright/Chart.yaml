apiVersion: v2
name: lakewright
description: Self-hosted, multi-tenant ingestion lakehouse
type: application
version: 1.1.0
appVersion: 1.1.0
