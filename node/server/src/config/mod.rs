//! Node configuration. Precedence is defaults < `cluster.toml` < environment < flags. Unknown keys
//! are rejected, and all errors are reported together.

mod caches;
mod joining;
mod layer;
mod load;
mod network;
mod nodes;
mod query_memory;
mod sections;
mod units;
mod validate;
mod value;

use std::fmt::Write as _;
use std::path::{Path, PathBuf};

pub use caches::Caches;
pub use lakewright_proto::duration::parse_duration;
pub use layer::SettingError;
pub use load::{ConfigError, ENV_PREFIX, Sources, load};
pub use sections::{
    AdminSection, CatalogSection, ClusterSection, Config, EmbeddingsSection, FlightSection,
    IngestSection, Key, KeysSection, LogSection, MetricsSection, NodeSection, RestartSection,
    SECTIONS, ScrubSection, Section, StorageSection, TlsSection,
};
pub use units::ByteSize;
pub use value::{LogFormat, SecretText};

/// The default configuration file, read if it exists.
pub const DEFAULT_FILE: &str = "cluster.toml";

impl Config {
    /// Returns the node's display name.
    pub fn node_name(&self) -> String {
        self.node.name.clone().unwrap_or_else(|| format!("node-{}", self.node.id))
    }

    /// Returns `storage.url`, defaulting to `lake` in the data directory.
    pub fn storage_url(&self) -> String {
        self.storage.url.clone().unwrap_or_else(|| {
            let dir = std::path::absolute(&self.node.data_dir)
                .unwrap_or_else(|_| self.node.data_dir.clone());
            format!("file://{}", dir.join("lake").display())
        })
    }

    /// Returns the directory for temporary files, which is emptied at startup.
    pub fn spill_dir(&self) -> PathBuf {
        self.node.data_dir.join("spill")
    }

    /// Returns the cluster key file, used unless a variable or command supplies the key.
    pub fn cluster_key_file(&self) -> PathBuf {
        self.keys.cluster_key_file.clone().unwrap_or_else(|| self.node.data_dir.join("cluster.key"))
    }

    /// Returns the path of the initial administrator token.
    pub fn admin_token_file(&self) -> PathBuf {
        admin_token_file(&self.node.data_dir)
    }

    /// Returns the socket path for `lakewright token recover`.
    pub fn recover_socket(&self) -> PathBuf {
        recover_socket(&self.node.data_dir)
    }
}

/// Returns the path of the initial administrator token in a data directory.
pub fn admin_token_file(data_dir: &Path) -> PathBuf {
    data_dir.join("admin.token")
}

/// Returns the socket path for `lakewright token recover` in a data directory.
pub fn recover_socket(data_dir: &Path) -> PathBuf {
    data_dir.join("recover.sock")
}

/// Generates a configuration file with every key, default and description.
pub fn default_toml() -> String {
    let mut out = String::from(
        "# Lakewright node configuration. Every setting is shown with its default value.\n\
         # Environment variables (LAKEWRIGHT__SECTION__KEY=value) override this file.\n\
         # Flags (--set section.key=value) override both.\n\
         # Unknown keys are rejected. Run `lakewright check-config` to list all errors.\n\
         # Nodes can share one file: [nodes.2.admin] overrides [admin] for --node 2.\n",
    );
    for section in SECTIONS {
        // Writing to a String cannot fail.
        let _ = write!(out, "\n#{}\n[{}]\n", section.description, section.name);
        for key in section.keys {
            let _ = writeln!(out, "#{}\n{} = {}", key.description, key.name, key.default);
        }
    }
    out
}

#[cfg(test)]
mod tests;
