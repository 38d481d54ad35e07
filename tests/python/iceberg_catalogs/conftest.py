"""Keeps AWS clients away from the instance metadata service."""

import os

os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
