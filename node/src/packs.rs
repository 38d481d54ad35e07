//! The packs that come with the program.

/// A file: its path in the pack, and its text.
type File = (&'static str, &'static str);

/// By their names.
pub(crate) const BUILTIN: [(&str, &[File]); 5] = [
    (
        "aws-partner",
        &[
            ("entities.yaml", include_str!("../../packs/aws-partner/entities.yaml")),
            (
                "marts/pipeline_mart.explain.sql",
                include_str!("../../packs/aws-partner/marts/pipeline_mart.explain.sql"),
            ),
            (
                "marts/pipeline_mart.sql",
                include_str!("../../packs/aws-partner/marts/pipeline_mart.sql"),
            ),
            ("marts.yaml", include_str!("../../packs/aws-partner/marts.yaml")),
            ("platinum/edges.sql", include_str!("../../packs/aws-partner/platinum/edges.sql")),
            ("platinum/nodes.sql", include_str!("../../packs/aws-partner/platinum/nodes.sql")),
            ("platinum.yaml", include_str!("../../packs/aws-partner/platinum.yaml")),
        ],
    ),
    ("ace-exports", &[("entities.yaml", include_str!("../../packs/ace-exports/entities.yaml"))]),
    ("aws-usage", &[("entities.yaml", include_str!("../../packs/aws-usage/entities.yaml"))]),
    ("crm", &[("entities.yaml", include_str!("../../packs/crm/entities.yaml"))]),
    (
        "documents",
        &[
            ("entities.yaml", include_str!("../../packs/documents/entities.yaml")),
            ("platinum.yaml", include_str!("../../packs/documents/platinum.yaml")),
        ],
    ),
];
