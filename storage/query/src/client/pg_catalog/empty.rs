//! Empty `pg_catalog` tables for unsupported features such as triggers. Schema browsers still join
//! them.

use Kind::{Flag, Number, Numbers, Text, Texts};

use crate::client::table::MetaTable;
use crate::system::cells::Kind;

type Columns = &'static [(&'static str, Kind)];

const fn none(name: &'static str, columns: Columns) -> MetaTable {
    MetaTable { name, columns, rows: |_| Ok(Vec::new()) }
}

pub(crate) static TABLES: [MetaTable; 25] = [
    none(
        "pg_indexes",
        &[
            ("schemaname", Text),
            ("tablename", Text),
            ("indexname", Text),
            ("tablespace", Text),
            ("indexdef", Text),
        ],
    ),
    none("pg_am", &[("oid", Number), ("amname", Text), ("amhandler", Text), ("amtype", Text)]),
    none("pg_attrdef", &[("oid", Number), ("adrelid", Number), ("adnum", Number), ("adbin", Text)]),
    none(
        "pg_auth_members",
        &[("roleid", Number), ("member", Number), ("grantor", Number), ("admin_option", Flag)],
    ),
    none(
        "pg_collation",
        &[("oid", Number), ("collname", Text), ("collnamespace", Number), ("collcollate", Text)],
    ),
    none("pg_depend", DEPEND),
    none(
        "pg_enum",
        &[("oid", Number), ("enumtypid", Number), ("enumsortorder", Number), ("enumlabel", Text)],
    ),
    none(
        "pg_extension",
        &[
            ("oid", Number),
            ("extname", Text),
            ("extowner", Number),
            ("extnamespace", Number),
            ("extversion", Text),
        ],
    ),
    none(
        "pg_foreign_server",
        &[
            ("oid", Number),
            ("srvname", Text),
            ("srvowner", Number),
            ("srvfdw", Number),
            ("srvoptions", Texts),
        ],
    ),
    none("pg_foreign_table", &[("ftrelid", Number), ("ftserver", Number), ("ftoptions", Texts)]),
    none(
        "pg_inherits",
        &[
            ("inhrelid", Number),
            ("inhparent", Number),
            ("inhseqno", Number),
            ("inhdetachpending", Flag),
        ],
    ),
    none("pg_language", &[("oid", Number), ("lanname", Text), ("lanowner", Number)]),
    none(
        "pg_partitioned_table",
        &[
            ("partrelid", Number),
            ("partstrat", Text),
            ("partnatts", Number),
            ("partattrs", Numbers),
        ],
    ),
    none("pg_policy", POLICY),
    none("pg_proc", PROC),
    none(
        "pg_publication",
        &[("oid", Number), ("pubname", Text), ("pubowner", Number), ("puballtables", Flag)],
    ),
    none(
        "pg_publication_rel",
        &[
            ("oid", Number),
            ("prpubid", Number),
            ("prrelid", Number),
            ("prqual", Text),
            ("prattrs", Numbers),
        ],
    ),
    none("pg_range", &[("rngtypid", Number), ("rngsubtype", Number), ("rngmultitypid", Number)]),
    none(
        "pg_rewrite",
        &[
            ("oid", Number),
            ("rulename", Text),
            ("ev_class", Number),
            ("ev_type", Text),
            ("is_instead", Flag),
        ],
    ),
    none(
        "pg_sequence",
        &[
            ("seqrelid", Number),
            ("seqtypid", Number),
            ("seqstart", Number),
            ("seqincrement", Number),
        ],
    ),
    none(
        "pg_sequences",
        &[
            ("schemaname", Text),
            ("sequencename", Text),
            ("sequenceowner", Text),
            ("last_value", Number),
        ],
    ),
    none("pg_shdescription", &[("objoid", Number), ("classoid", Number), ("description", Text)]),
    none("pg_statistic_ext", STATISTIC),
    none(
        "pg_tablespace",
        &[
            ("oid", Number),
            ("spcname", Text),
            ("spcowner", Number),
            ("spcacl", Texts),
            ("spcoptions", Texts),
        ],
    ),
    none("pg_trigger", TRIGGER),
];

const DEPEND: Columns = &[
    ("classid", Number),
    ("objid", Number),
    ("objsubid", Number),
    ("refclassid", Number),
    ("refobjid", Number),
    ("refobjsubid", Number),
    ("deptype", Text),
];

const POLICY: Columns = &[
    ("oid", Number),
    ("polname", Text),
    ("polrelid", Number),
    ("polcmd", Text),
    ("polpermissive", Flag),
    ("polroles", Numbers),
    ("polqual", Text),
    ("polwithcheck", Text),
];

const PROC: Columns = &[
    ("oid", Number),
    ("proname", Text),
    ("pronamespace", Number),
    ("proowner", Number),
    ("prokind", Text),
    ("proretset", Flag),
    ("prorettype", Number),
    ("proargtypes", Numbers),
    ("prosrc", Text),
];

const STATISTIC: Columns = &[
    ("oid", Number),
    ("stxrelid", Number),
    ("stxname", Text),
    ("stxnamespace", Number),
    ("stxkind", Texts),
    ("stxstattarget", Number),
];

const TRIGGER: Columns = &[
    ("oid", Number),
    ("tgrelid", Number),
    ("tgname", Text),
    ("tgfoid", Number),
    ("tgenabled", Text),
    ("tgisinternal", Flag),
    ("tgconstraint", Number),
];
