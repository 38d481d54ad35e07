//! Switches off the optimisations that no query needs, so that results can be compared.

use datafusion::common::config::{ConfigExtension, ConfigOptions};
use datafusion::common::extensions_options;

extensions_options! {
    /// Controls the optimizer rules that have no DataFusion setting.
    struct OptionalRules {
        /// Whether the rules run.
        enabled: bool, default = true
    }
}

impl ConfigExtension for OptionalRules {
    const PREFIX: &'static str = "optional_rules";
}

/// Returns whether optional rules run.
pub(super) fn is_enabled(options: &ConfigOptions) -> bool {
    options.extensions.get::<OptionalRules>().is_none_or(|rules| rules.enabled)
}

/// Switches off parallelism, pruning, join reordering, dynamic filters and the optional rules.
pub fn disable_optional(options: &mut ConfigOptions) {
    options.extensions.insert(OptionalRules { enabled: false });
    options.execution.target_partitions = 1;

    let optimizer = &mut options.optimizer;
    optimizer.join_reordering = false;
    optimizer.enable_dynamic_filter_pushdown = false;
    optimizer.enable_join_dynamic_filter_pushdown = false;
    optimizer.enable_topk_dynamic_filter_pushdown = false;
    optimizer.enable_topk_repartition = false;
    optimizer.enable_sort_pushdown = false;

    let parquet = &mut options.execution.parquet;
    parquet.pruning = false;
    parquet.enable_page_index = false;
    parquet.bloom_filter_on_read = false;
    parquet.pushdown_filters = false;
    parquet.reorder_filters = false;
}
