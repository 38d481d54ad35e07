apiVersion: v2
name: lakewright
description: Self-hosted, multi-tenant ingestion lakehouse
type: application
version: 2.0.0
appVersion: 2.0.0
